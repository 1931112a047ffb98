using Cluster.Compose.Sections;
using Cluster.Model.Parsing;
using Cluster.Model.Specs;

namespace Cluster.Compose.Build;

/// <summary>
/// Gives the images that a clone builds names of the clone. The file's own names are those of production, whose next
/// deployment would otherwise run the clone's code.
/// </summary>
public static class CloneBuilds
{
    /// <summary>Returns the name that the image would have if the file gave none.</summary>
    public static string NameOf(string clone, ComposeBuild build) =>
        new StackNames(clone).ImageOf(build.Service[(clone.Length + 1)..]);

    /// <param name="file">The file, as it was read for the clone.</param>
    /// <param name="isOwn">Whether the clone builds an image, instead of using production's.</param>
    public static ComposeResult Rename(ComposeResult file, Func<ComposeBuild, bool> isOwn)
    {
        StackSpec stack = file.Stack!;
        SortedDictionary<string, string> renamed = new(StringComparer.Ordinal);
        List<ComposeBuild> builds = [];
        foreach (ComposeBuild build in file.Builds.DistinctBy(static build => build.Image))
        {
            if (build.IsNamed && !isOwn(build))
            {
                builds.Add(build);
                continue;
            }

            string name = NameOf(stack.Name, build);
            builds.Add(build with { Image = name, IsNamed = false, Tags = [], Contexts = ContextsOf(build, renamed) });
            foreach (string former in build.Tags.Append(build.Image))
            {
                renamed[KeyOf(former)] = name;
            }
        }

        return file with
        {
            Builds = builds,
            Stack = stack with { Services = [.. stack.Services.Select(service => Rename(service, renamed))] },
        };
    }

    /// <summary>A Dockerfile that names an image of an earlier build gets the clone's.</summary>
    private static ValueList<ComposeBuildContext> ContextsOf(
        ComposeBuild build,
        SortedDictionary<string, string> renamed
    )
    {
        IEnumerable<ComposeBuildContext> given = build.Contexts.Select(context =>
            context.IsImage && renamed.TryGetValue(KeyOf(context.Source), out string? name)
                ? context with
                {
                    Source = name,
                }
                : context
        );
        IEnumerable<ComposeBuildContext> earlier = renamed.Select(static pair => new ComposeBuildContext(
            pair.Key,
            pair.Value,
            IsImage: true
        ));
        return [.. given.Concat(earlier).DistinctBy(static context => context.Name)];
    }

    private static ServiceSpec Rename(ServiceSpec service, SortedDictionary<string, string> renamed)
    {
        Dictionary<string, PinnedImage> images = service
            .Container.Images()
            .Distinct()
            .Where(image => renamed.ContainsKey(KeyOf(image)))
            .ToDictionary(
                static image => image,
                image => new PinnedImage(renamed[KeyOf(image)], service.Placement.Platforms)
            );
        if (images.TryGetValue(service.Container.Image, out PinnedImage? own))
        {
            service = service with { Labels = service.Labels.With(StackNames.ImageLabel, own.Reference) };
        }

        return service.WithImages(images);
    }

    private static string KeyOf(string image) =>
        ImageReference.Parse(image) is { IsOk: true } parsed ? parsed.Value.Familiar : image;
}
