using System.IO.Enumeration;
using Cluster.Model.Identities;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;

namespace Cluster.Manager.Scopes;

/// <summary>
/// Asks the nodes whose local volumes these are, if the names cannot tell: volumes outlive their stack, so
/// <c>shop_test_db</c> may be what a stack <c>shop_test</c> has left behind.
/// </summary>
/// <param name="listAsync">Returns the volumes of a node.</param>
internal sealed class VolumeLabelCheck(Func<NodeRecord, CancellationToken, Task<V1.NodeVolumes>> listAsync)
{
    /// <summary>Returns the local volumes that the specs mount and the scope's services do not mount yet.</summary>
    public static IEnumerable<string> NewPatternsOf(ScopedView view, IEnumerable<ServiceSpec> specs) =>
        specs
            .SelectMany(PatternsOf)
            .Except(view.OwnServices.SelectMany(static service => PatternsOf(service.Spec)), StringComparer.Ordinal);

    /// <summary>Whether a volume that the scope sees by its name is not labelled as another stack's.</summary>
    public static bool IsOwn(ScopedView view, V1.Volume volume) =>
        view.Scope.Allows(GrantKind.Volume, volume.Name)
        || !volume.Labels.ContainsKey(StackRecord.Label)
        || view.Owns(volume.Labels);

    /// <param name="patterns">Names, with <c>*</c> for placeholders.</param>
    public async Task<ClusterError?> CheckAsync(ScopedView view, IEnumerable<string> patterns, CancellationToken ct)
    {
        string[] doubtful =
        [
            .. patterns.Where(pattern =>
                view.Prefixes.IsAmbiguous(pattern) && !view.Scope.Allows(GrantKind.Volume, pattern)
            ),
        ];
        string? PatternFor(string name) =>
            Array.Find(doubtful, pattern => FileSystemName.MatchesSimpleExpression(pattern, name, ignoreCase: false));
        if (doubtful.Length == 0)
        {
            return null;
        }

        foreach (NodeRecord node in view.Store.Nodes)
        {
            NodeDescription told = node.Description;
            string? held = told
                .Inventory.Names.Select(PatternFor)
                .FirstOrDefault(static pattern => pattern is not null);
            bool mayHaveMore = told.MayHaveUnlisted("~");
            if (held is null && !mayHaveMore)
            {
                continue;
            }

            V1.NodeVolumes listed = await listAsync(node, ct);

            // A team must be able to restore the volume of a lost node.
            if (listed.Error.Length > 0 && doubtful.All(view.HasRecordOfVolume))
            {
                continue;
            }

            if (listed.Error.Length > 0)
            {
                string name = held ?? doubtful[0];
                return Denial.Needing(
                    GrantKind.Volume,
                    name,
                    $"node {node.Name} cannot tell whose volume {name} is ({listed.Error}): try again"
                );
            }

            string? foreign = listed
                .Volumes.Where(volume => !IsOwn(view, volume))
                .Select(volume => PatternFor(volume.Name))
                .FirstOrDefault(static pattern => pattern is not null);
            if (foreign is not null)
            {
                return Denial.OfForeign(GrantKind.Volume, "volume", foreign);
            }
        }

        return null;
    }

    private static IEnumerable<string> PatternsOf(ServiceSpec spec) =>
        spec
            .Container.Mounts.Where(static mount => mount is { Type: MountType.Volume, Source.Length: > 0 })
            .Select(mount => MountRights.PatternOf(mount.Source, spec.Name));
}
