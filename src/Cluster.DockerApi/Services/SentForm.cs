using System.Globalization;
using Cluster.Model.Objects;
using Cluster.Model.Specs;

namespace Cluster.DockerApi.Services;

/// <summary>
/// Docker returns a service's spec as the client wrote it, and tools that compare the two rely on that. A stored spec
/// has one form only, so the differences are kept beside it (<see cref="ServiceRecord.ClientNotes"/>). A note never
/// changes what runs, and applies only while the spec still has the value that it describes.
/// </summary>
internal static class SentForm
{
    private const string Image = "Image";
    private const string NoPlatforms = "no Platforms";
    private const string NoSELinux = "no SELinux";
    private const string Template = "TaskTemplate";
    private const string Container = "ContainerSpec";
    private const long NanosecondsPerTick = 100;

    private static readonly string[] Policies = ["UpdateConfig", "RollbackConfig"];
    private static readonly string[] Amounts = ["Limits", "Reservations"];

    /// <summary>Durations that may be finer than the stored ones.</summary>
    private static readonly string[][] Durations =
    [
        ["UpdateConfig", "Delay"],
        ["RollbackConfig", "Delay"],
        [Template, "RestartPolicy", "Delay"],
        [Template, "RestartPolicy", "Window"],
    ];

    /// <param name="body">A spec that <see cref="ServiceReader"/> has accepted.</param>
    /// <param name="withImage">Whether the client compares the image's name too.</param>
    public static Labels NotesOf(JsonObject body, bool withImage)
    {
        Dictionary<string, string> notes = [];
        JsonFields json = new(body);
        JsonFields template = json.Object(Template);
        JsonFields container = template.Object(Container);
        foreach (string policy in Policies.Where(policy => !json.Has(policy)))
        {
            notes[$"no {policy}"] = "";
        }

        foreach (string amount in Amounts.Where(amount => !template.Object("Resources").Has(amount)))
        {
            notes[$"no {amount}"] = "";
        }

        if (template.Object("Placement").Objects("Platforms").Count == 0)
        {
            notes[NoPlatforms] = "";
        }

        if (container.Object("Privileges").Object("SELinuxContext").Flag("Disable"))
        {
            notes[NoSELinux] = "";
        }

        if (withImage && !container.Text(Image).Contains('@', StringComparison.Ordinal))
        {
            notes[Image] = container.Text(Image);
        }

        NoteDurations(json, notes);
        SentMounts.Note(container, notes);
        foreach ((int index, JsonFields port) in json.Object("EndpointSpec").Objects("Ports").Index())
        {
            if (port.Text("Name") is { Length: > 0 } name)
            {
                notes[PortKey(index, port.Count("TargetPort"))] = name;
            }
        }

        return Labels.From(notes);
    }

    /// <summary>Adds what the client wrote and the stored spec has no place for.</summary>
    public static void AddGiven(JsonObject json, Labels notes)
    {
        JsonNode container = json[Template]![Container]!;
        if (notes.Get(NoSELinux) is not null)
        {
            container["Privileges"] ??= new JsonObject();
            container["Privileges"]!["SELinuxContext"] = new JsonObject { ["Disable"] = true };
        }

        foreach (string[] path in Durations)
        {
            JsonNode holder = path.SkipLast(1).Aggregate((JsonNode)json, static (parent, name) => parent[name]!);
            bool isNoted = long.TryParse(
                notes.Get(string.Join('.', path)),
                CultureInfo.InvariantCulture,
                out long sent
            );
            if (isNoted && (long?)holder[path[^1]] == sent - (sent % NanosecondsPerTick))
            {
                holder[path[^1]] = sent;
            }
        }

        SentMounts.Apply(container, notes);
        AddPortNames(json["EndpointSpec"], notes);
    }

    /// <param name="endpoint">An object whose ports are in the order of the spec.</param>
    /// <param name="notes">The service's notes.</param>
    public static void AddPortNames(JsonNode? endpoint, Labels notes)
    {
        foreach ((int index, JsonObject port) in endpoint.Objects("Ports").Index())
        {
            if (notes.Get(PortKey(index, (int)port["TargetPort"]!)) is { } name)
            {
                port["Name"] = name;
            }
        }
    }

    /// <summary>Removes the defaults, and the platforms that the managers looked up, if the client left them out.</summary>
    public static void RemoveOmitted(JsonObject json, ServiceSpec spec, Labels notes)
    {
        UpdatePolicy[] policies = [spec.Update, spec.Rollback];
        foreach ((string name, UpdatePolicy policy) in Policies.Zip(policies))
        {
            if (notes.Get($"no {name}") is not null && policy == new UpdatePolicy())
            {
                json.Remove(name);
            }
        }

        JsonObject resources = json[Template]!["Resources"]!.AsObject();
        foreach (string amount in Amounts)
        {
            if (notes.Get($"no {amount}") is not null && resources[amount] is JsonObject { Count: 0 })
            {
                resources.Remove(amount);
            }
        }

        if (notes.Get(NoPlatforms) is not null)
        {
            json[Template]!["Placement"]!.AsObject().Remove("Platforms");
        }
    }

    /// <summary>Returns the image's name without the digest if the client wrote it so, and otherwise as stored.</summary>
    public static string ImageOf(ServiceSpec spec, Labels notes)
    {
        string stored = spec.Container.Image;
        bool isOfStored =
            ImageReference.Parse(notes.Get(Image) ?? "") is { IsOk: true, Value: var sent }
            && stored.StartsWith(sent.Familiar + "@", StringComparison.Ordinal);
        return isOfStored ? notes.Get(Image)! : stored;
    }

    /// <summary>Gives an update the digest and the platforms that its client was not shown.</summary>
    /// <param name="sent">The client's spec.</param>
    /// <param name="service">The service before the update.</param>
    /// <param name="withImage">Whether the client is shown <see cref="ImageOf"/>.</param>
    public static ServiceSpec Restore(ServiceSpec sent, ServiceRecord service, bool withImage)
    {
        ServiceSpec present = service.Spec;
        if (withImage && sent.Container.Image == ImageOf(present, service.ClientNotes))
        {
            // Scaling must not deploy what the tag stands for by now. A change that replaces the tasks anyway does.
            ServiceSpec pinned = sent with { Container = sent.Container with { Image = present.Container.Image } };
            if (JsonNode.DeepEquals(TemplateOf(pinned), TemplateOf(present)))
            {
                sent = pinned;
            }
        }

        bool lacksPlatforms = service.ClientNotes.Get(NoPlatforms) is not null && sent.Placement.Platforms.IsEmpty;
        return lacksPlatforms && sent.Container.Image == present.Container.Image
            ? sent with
            {
                Placement = sent.Placement with { Platforms = present.Placement.Platforms },
            }
            : sent;
    }

    private static JsonObject TemplateOf(ServiceSpec spec) =>
        TemplateJson.Of(spec.Container, spec.Resources, spec.Network, spec.Networks, spec.LogDriver, spec.ForceUpdate);

    private static void NoteDurations(JsonFields json, Dictionary<string, string> notes)
    {
        foreach (string[] path in Durations)
        {
            long sent = path.SkipLast(1).Aggregate(json, static (parent, name) => parent.Object(name)).Number(path[^1]);
            if (sent % NanosecondsPerTick > 0)
            {
                notes[string.Join('.', path)] = sent.ToString(CultureInfo.InvariantCulture);
            }
        }
    }

    private static string PortKey(int index, int target) =>
        string.Create(CultureInfo.InvariantCulture, $"Ports {index} {target}");
}
