using Cluster.Backups.Catalog;
using Cluster.Model.Objects;

namespace Cluster.Backups.Scheduling;

/// <summary>
/// The places that are saved from one instant: those of a stack, and of all stacks that share one of them. A service
/// outside stacks counts as a stack. Pure.
/// </summary>
internal sealed class BackupGroup
{
    private readonly SortedSet<string> _stacks = new(StringComparer.Ordinal);
    private readonly List<SelectedVolume> _places = [];

    public string Name => string.Join(", ", _stacks);

    public IReadOnlyList<SelectedVolume> Places => _places;

    public static IReadOnlyList<BackupGroup> Of(SavedState state, IEnumerable<SelectedVolume> places)
    {
        Dictionary<string, string> stacks = state.Services.ToDictionary(static one => one.Spec.Name, StackOf);
        Dictionary<string, BackupGroup> byStack = [];
        foreach (SelectedVolume place in places)
        {
            string[] users = [.. place.Volume.Services.Select(service => stacks[service])];
            BackupGroup[] linked = [.. users.Select(byStack.GetValueOrDefault).OfType<BackupGroup>().Distinct()];
            BackupGroup group = linked.FirstOrDefault() ?? new();
            group._stacks.UnionWith([.. users, .. linked.Skip(1).SelectMany(static other => other._stacks)]);
            group._places.AddRange([.. linked.Skip(1).SelectMany(static other => other._places), place]);
            foreach (string stack in group._stacks)
            {
                byStack[stack] = group;
            }
        }

        return [.. byStack.Values.Distinct().OrderBy(static group => group.Name, StringComparer.Ordinal)];
    }

    /// <summary>
    /// Returns a text that differs between two states if data of one may not fit the other: after a deployment, an update,
    /// a new revision of a secret, the end of a migration, or a move of data.
    /// </summary>
    public string ReleaseIn(SavedState state)
    {
        ServiceRecord[] services = [.. ServicesIn(state)];
        HashSet<string> names = [.. services.Select(static service => service.Spec.Name)];
        IEnumerable<string> lines =
        [
            .. StacksIn(state)
                .Select(static stack => $"{stack.Id} {stack.Revision.Number} {stack.DataRollback is null}"),
            .. services.Select(ReleaseOf),
            .. state
                .Claims.Where(claim => names.Contains(claim.Key.Service))
                .Select(static claim => $"{claim.Key} {claim.NodeId}"),
        ];
        return string.Join('\n', lines.Order(StringComparer.Ordinal));
    }

    /// <summary>Returns a stack that is stopped for a rollback with data, or null. A backup lacks what would finish that.</summary>
    public string? FindRolledBack(SavedState state) =>
        StacksIn(state).FirstOrDefault(static stack => stack.DataRollback is not null)?.Name;

    public bool IsChangingIn(SavedState state) =>
        ServicesIn(state)
            .Any(static service => service is { Update.IsGoingOn: true } or { Gate.Previous.IsNone: false });

    private static string StackOf(ServiceRecord service) =>
        service.Spec.Labels.Get(StackRecord.Label) ?? service.Spec.Name;

    private static string ReleaseOf(ServiceRecord service)
    {
        string files = string.Join(',', service.Spec.Container.Secrets.Select(static file => file.Id));
        return $"{service.Id} {service.Template} {service.Update?.StartedAt.Ticks} {service.Gate?.Previous ?? default} {files}";
    }

    private IEnumerable<StackRecord> StacksIn(SavedState state) =>
        state.Stacks.Where(stack => _stacks.Contains(stack.Name));

    private IEnumerable<ServiceRecord> ServicesIn(SavedState state) =>
        state.Services.Where(service => _stacks.Contains(StackOf(service)));
}
