using Cluster.Api.Calls;
using Cluster.Api.V1;
using Cluster.Model.Objects;
using Cluster.Model.Scaling;
using Cluster.Model.Specs;
using ContainerSpec = Cluster.Model.Specs.ContainerSpec;
using SecretKind = Cluster.Model.States.SecretKind;
using NetworkSpec = Cluster.Model.Specs.NetworkSpec;
using Revision = Cluster.Model.Objects.Revision;
using ServiceSpec = Cluster.Model.Specs.ServiceSpec;

namespace Cluster.DockerFormat;

/// <summary>
/// The differences in one stack member between two revisions, in the fields that <c>inspect</c> shows.
/// </summary>
/// <param name="Changes">Empty for a removed member.</param>
public sealed record StackDifference(StackMember Member, string Name, StackAction Action, IReadOnlyList<FieldChange> Changes)
{
    /// <summary>A line for each change.</summary>
    public IEnumerable<string> Fields => Changes.Select(static change => change.ToString());

    /// <summary>Services are shown by name alone.</summary>
    public string Title => Member == StackMember.Service ? Name : $"{Member.ToString().ToLowerInvariant()} {Name}";

    /// <summary>Returns all members that differ, by kind and name.</summary>
    /// <param name="list">Holds the secrets and configs of both revisions.</param>
    /// <param name="before">Null if the stack did not exist.</param>
    /// <param name="after">The later revision.</param>
    public static IEnumerable<StackDifference> Between(RevisionList list, Revision? before, Revision after)
    {
        Dictionary<(StackMember Member, string Name), Shape> old = before is null ? [] : ShapesOf(before, list), present = ShapesOf(after, list);
        foreach ((StackMember Member, string Name) key in
            old.Keys.Union(present.Keys).OrderBy(static key => key.Member).ThenBy(static key => key.Name, StringComparer.Ordinal))
        {
            (StackMember member, string name) = key;
            Shape? was = old.GetValueOrDefault(key), now = present.GetValueOrDefault(key);
            if (now is null) yield return new(member, name, StackAction.Removed, []);
            else if (was is null) yield return new(member, name, StackAction.Created, [.. SpecDifference.OfNew(now.Plain, now.Spec)]);
            else if (SpecDifference.ChangesOf(was.Spec, now.Spec).ToArray() is [_, ..] fields)
                yield return new(member, name, StackAction.Updated, fields);
        }
    }

    /// <summary>Returns the members that a deployment changes, in its order. Only a dry run tells their fields.</summary>
    public static IEnumerable<StackDifference> Of(DeployStackResponse response)
    {
        StackDifference[] planned =
            response.After is null ? [] : [.. Between(new([], response.Files), response.Before?.ToModel(), response.After.ToModel())];
        return response.Changes.Select(change => new StackDifference(
            change.Member, change.Name, change.Action,
            Array.Find(planned, one => one.Member == change.Member && one.Name == change.Name)?.Changes ?? []));
    }

    private static Dictionary<(StackMember Member, string Name), Shape> ShapesOf(Revision revision, RevisionList list)
    {
        Dictionary<(StackMember, string), Shape> shapes = [];
        foreach (NetworkSpec network in revision.Networks)
            shapes[(StackMember.Network, network.Name)] =
                new(NetworkJson.Of(network), NetworkJson.Of(new NetworkSpec { Name = network.Name, Labels = OfStack(network.Labels) }));
        foreach (SecretRecord file in list.FilesOf(revision))
            shapes[(file.Kind == SecretKind.Secret ? StackMember.Secret : StackMember.Config, file.Name)] =
                new(ShapeOf(file), SecretJson.WithoutContent(file with { Labels = OfStack(file.Labels), IsTemplate = false }));

        // Within a range of replicas the count is the scaler's, and no change of the user.
        foreach (ServiceSpec service in revision.Services.Select(static one => ScalingPolicy.WithNearest(one, 1)))
            shapes[(StackMember.Service, service.Name)] = new(ServiceJson.Of(service), ServiceJson.Of(PlainOf(service)));
        return shapes;
    }

    /// <summary>The content is never shown. The revision number reveals whether it changed.</summary>
    private static JsonObject ShapeOf(SecretRecord file)
    {
        JsonObject json = SecretJson.WithoutContent(file);
        json[SecretJson.Data] = $"*** (revision {file.Revision})";
        return json;
    }

    private static ServiceSpec PlainOf(ServiceSpec service) => new()
    {
        Name = service.Name,
        Mode = service.Mode,
        Labels = OfStack(service.Labels),
        Container = new ContainerSpec { Image = "", Labels = OfStack(service.Container.Labels) },
    };

    /// <summary>The stack label is on every member, so it is not worth showing.</summary>
    private static Labels OfStack(Labels labels) =>
        labels.Get(StackRecord.Label) is { } stack ? Labels.Empty.With(StackRecord.Label, stack) : Labels.Empty;

    /// <param name="Plain">The same spec without any of the user's settings.</param>
    private sealed record Shape(JsonObject Spec, JsonObject Plain);
}
