using Cluster.Backups.Catalog;
using Cluster.Model.Backups;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Model.Volumes;

namespace Cluster.Backups.Drills;

/// <summary>The services that a drill's settings name in a state. A service outside stacks counts as a stack. Pure.</summary>
/// <param name="Groups">One for each clone, sorted by name.</param>
/// <param name="Skipped">The full names of the services that the user skips.</param>
/// <param name="CommandService">The full name of the service for the command, or null.</param>
internal sealed record DrillSelection(
    IReadOnlyList<DrillGroup> Groups,
    IReadOnlyList<string> Skipped,
    string? CommandService
)
{
    /// <param name="state">Has the services.</param>
    /// <param name="settings">Has the names.</param>
    /// <param name="owner">What errors call the state.</param>
    /// <exception cref="CliException">A name is unknown or ambiguous.</exception>
    public static DrillSelection Of(SavedState state, DrillSettings settings, string owner)
    {
        ServiceRecord[] all = ServicesOf(state, stacks: []);
        if (all.Length == 0)
        {
            throw new CliException($"{owner} has no services, so there is nothing to verify");
        }

        if (settings.Stacks.Except(all.Select(StackOf)).FirstOrDefault() is { } unknown)
        {
            throw new CliException($"{owner} has no stack {unknown}: it has {ListStacks(all)}");
        }

        ServiceRecord[] selected = ServicesOf(state, settings.Stacks);
        string[] skipped = [.. settings.Skipped.Select(name => Find(selected, "--skip-service", name).Name)];
        ServiceSpec? target = settings.Service is null ? null : Find(selected, "--service", settings.Service);
        if (target is not null && (target.Mode.IsJob() || skipped.Contains(target.Name)))
        {
            throw new CliException($"--service {settings.Service}: a command cannot run in a job or a skipped service");
        }

        return new DrillSelection([.. Group(selected, [.. all.Except(selected)])], skipped, target?.Name);
    }

    /// <summary>Returns the names of the services that the drill would cover, if the backup had them.</summary>
    public static IEnumerable<string> FindNewer(SavedState live, SavedState saved, DrillSettings settings) =>
        ServicesOf(live, settings.Stacks)
            .Select(static one => one.Spec.Name)
            .Except(saved.Services.Select(static one => one.Spec.Name));

    private static ServiceRecord[] ServicesOf(SavedState state, IReadOnlyList<string> stacks) =>
        [
            .. state
                .Services.Where(static one =>
                    !BackupLabels.IsBackup(one.Spec) && BackupLabels.DrillOf(one.Spec) is null
                )
                .Where(one => stacks.Count == 0 || stacks.Contains(StackOf(one)))
                .OrderBy(static one => one.Spec.Name, StringComparer.Ordinal)
                .Select(WithRunningSpec),
        ];

    /// <summary>While a migration holds a new version back, a restore starts the previous one.</summary>
    private static ServiceRecord WithRunningSpec(ServiceRecord service) =>
        service is { Gate.Previous.IsNone: false, PreviousSpec: { } running }
            ? service with
            {
                Spec = running,
            }
            : service;

    private static string StackOf(ServiceRecord service) =>
        service.Spec.Labels.Get(StackRecord.Label) ?? service.Spec.Name;

    private static string ListStacks(IEnumerable<ServiceRecord> services) =>
        string.Join(", ", services.Select(StackOf).Distinct().Order(StringComparer.Ordinal));

    /// <summary>Accepts a full name, or the name in a Compose file.</summary>
    private static ServiceSpec Find(ServiceRecord[] services, string flag, string name)
    {
        if (services.FirstOrDefault(one => one.Spec.Name == name) is { } exact)
        {
            return exact.Spec;
        }

        return Array.FindAll(services, one => one.Spec.Name == $"{StackOf(one)}_{name}") switch
        {
            [var only] => only.Spec,
            [] => throw new CliException($"{flag} {name}: no such service; the drill has {List(services)}"),
            var several => throw new CliException($"{flag} {name} is ambiguous: name one of {List(several)}"),
        };

        static string List(ServiceRecord[] some) => string.Join(", ", some.Select(static one => one.Spec.Name));
    }

    private static IEnumerable<DrillGroup> Group(ServiceRecord[] selected, ServiceRecord[] others)
    {
        List<ServiceRecord> left = [.. selected];
        while (left.Count > 0)
        {
            List<ServiceRecord> members = [];
            HashSet<string> links = [.. LinksOf(left[0])];
            while (left.Find(IsLinked) is { } next)
            {
                left.Remove(next);
                members.Add(next);
                links.UnionWith(LinksOf(next));
            }

            yield return new DrillGroup(ListStacks(members), members, ListStacks(others.Where(IsLinked)));

            bool IsLinked(ServiceRecord service) => links.Overlaps(LinksOf(service));
        }
    }

    /// <summary>Two services that have one of these in common may need each other.</summary>
    private static IEnumerable<string> LinksOf(ServiceRecord service) =>
        [
            $"stack {StackOf(service)}",
            $"service {service.Spec.Name}",
            .. service.Spec.DependsOn.Select(static dependency => $"service {dependency.Service}"),
            .. service.Spec.Networks.Select(static network => $"network {network.Name}"),
            .. service
                .Spec.Container.Mounts.Where(static mount => mount.IsNamedVolume() || mount.IsDataPath())
                .Select(static mount => $"volume {mount.AsBind().Source}"),
        ];
}

/// <summary>Stacks that are restored into one clone, because they share networks, volumes or dependencies.</summary>
/// <param name="Name">The names of the stacks.</param>
/// <param name="Services">Their services.</param>
/// <param name="Neighbors">The names of the stacks that share something too, but are not in the drill.</param>
internal sealed record DrillGroup(string Name, IReadOnlyList<ServiceRecord> Services, string Neighbors);
