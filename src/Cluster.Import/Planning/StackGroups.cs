using Cluster.Import.Translation;

namespace Cluster.Import.Planning;

/// <summary>Finds the stacks that must move together, because no network or volume spans both systems. Pure.</summary>
internal static class StackGroups
{
    public static IReadOnlyList<TranslatedStack[]> Of(IEnumerable<TranslatedStack> stacks)
    {
        List<TranslatedStack[]> groups = [];
        foreach (TranslatedStack stack in stacks.OrderBy(static stack => stack.Spec.Name, StringComparer.Ordinal))
        {
            List<TranslatedStack[]> joined = groups.FindAll(group => group.Any(other => Shared(stack, other).Any()));
            groups.RemoveAll(joined.Contains);
            groups.Add([.. joined.SelectMany(static group => group), stack]);
        }

        return groups;
    }

    /// <summary>Returns what both use, such as <c>network proxy</c>.</summary>
    public static IEnumerable<string> Shared(TranslatedStack one, TranslatedStack other) =>
        UsedBy(one).Intersect(UsedBy(other));

    private static IEnumerable<string> UsedBy(TranslatedStack stack) =>
        stack
            .Spec.Networks.Concat(stack.ExternalNetworks)
            .Select(static network => $"network {network.Name}")
            .Concat(stack.Volumes.Select(static volume => $"volume {volume.Source}"));
}
