using Cluster.Control.Api;
using Cluster.Model.Git;
using Cluster.Model.Parsing;

namespace Cluster.Control.Git;

/// <summary>Compares a stack with the commit that was last synced.</summary>
internal static class GitDrift
{
    /// <summary>Returns the stored form of the objects in a spec that has just been deployed.</summary>
    public static GitContent Capture(StoreView view, StackSpec spec, string commit)
    {
        HashSet<string> declared = spec
            .Secrets.Select(static file => KeyOf(file.Kind, file.Name))
            .ToHashSet(StringComparer.Ordinal);
        return new GitContent
        {
            Commit = commit,
            Services = spec
                .Services.Select(service => GitContent.Normalize(view.FindServiceByName(service.Name)!.Spec))
                .ToValueList(),
            Networks = spec.Networks.Select(network => view.FindNetworkByName(network.Name)!.Spec).ToValueList(),
            Files = Labels.From(FilesOf(view, spec.Name).Where(file => declared.Contains(file.Key))),
        };
    }

    /// <summary>A rollback stores the former contents as new revisions, which are not drift.</summary>
    public static GitContent WithPresentFiles(StoreView view, string stack, GitContent content)
    {
        IEnumerable<KeyValuePair<string, string>> restored = FilesOf(view, stack)
            .Where(file => content.Files.Get(file.Key) is not null);
        return content with { Files = Labels.From(content.Files.Items.SetItems(restored)) };
    }

    /// <summary>Returns a line for each object that differs, such as "service shop_web was changed".</summary>
    public static ValueList<string> Find(StoreView view, StackRecord stack, GitContent synced)
    {
        Revision present = RevisionHistory.Present(view, stack);
        DeclaredObjects declared = StackDeclarations.Of(view, stack);
        HashSet<string> networks = [.. declared.Networks, .. synced.Networks.Select(static network => network.Name)];
        HashSet<string> files =
        [
            .. declared.Secrets.Select(static name => KeyOf(SecretKind.Secret, name)),
            .. declared.Configs.Select(static name => KeyOf(SecretKind.Config, name)),
            .. synced.Files.Items.Keys,
        ];
        return
        [
            .. Compare(synced.Services, present.Services.Select(GitContent.Normalize), static one =>
                $"service {one.Name}"
            ),
            .. Compare(synced.Networks, present.Networks.Where(one => networks.Contains(one.Name)), static one =>
                $"network {one.Name}"
            ),
            .. Compare(
                synced.Files.Items,
                FilesOf(view, stack.Name).Where(one => files.Contains(one.Key)),
                static one => one.Key
            ),
        ];
    }

    private static IEnumerable<string> Compare<T>(
        IEnumerable<T> wanted,
        IEnumerable<T> present,
        Func<T, string> titleOf
    )
    {
        Dictionary<string, T> inFile = wanted.DistinctBy(titleOf).ToDictionary(titleOf, StringComparer.Ordinal);
        Dictionary<string, T> inCluster = present.DistinctBy(titleOf).ToDictionary(titleOf, StringComparer.Ordinal);
        foreach (string title in inFile.Keys.Union(inCluster.Keys).Order(StringComparer.Ordinal))
        {
            if (!inCluster.TryGetValue(title, out T? actual))
            {
                yield return $"{title} is missing";
            }
            else if (!inFile.TryGetValue(title, out T? expected))
            {
                yield return $"{title} is not in the file";
            }
            else if (!EqualityComparer<T>.Default.Equals(expected, actual))
            {
                yield return $"{title} was changed";
            }
        }
    }

    private static IEnumerable<KeyValuePair<string, string>> FilesOf(StoreView view, string stack) =>
        StackMembers
            .SecretsOf(view, stack)
            .Where(static file => !file.IsReplaced)
            .Select(static file => KeyValuePair.Create(KeyOf(file.Kind, file.Name), $"{file.Id}/{file.Revision}"));

    private static string KeyOf(SecretKind kind, string name) => $"{SecretReferenceSyntax.Name(kind)} {name}";
}
