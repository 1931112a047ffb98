using Cluster.Backups.Catalog;
using Cluster.Client.Explanations;
using Cluster.Model.Health;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.States;
using Cluster.Model.Time;

namespace Cluster.Backups.Restoring;

/// <summary>Waits until the services that ran at the time of the backup run again.</summary>
internal sealed class ServiceRevival(
    DaemonConnection daemon,
    CliContext context,
    RestoreSource source,
    RestoreOptions options
)
{
    private static readonly TimeSpan PollPeriod = TimeSpan.FromMilliseconds(250);

    /// <summary>A task that has had no node for this long needs the user.</summary>
    private static readonly TimeSpan StuckAfter = TimeSpan.FromSeconds(20);

    private static readonly TimeSpan ReportPeriod = TimeSpan.FromSeconds(10);

    private readonly RestoredCluster _cluster = new(daemon, context);
    private readonly HashSet<NodeId> _oldNodes = [.. source.State.Nodes.Select(static node => node.Id)];

    /// <exception cref="CliException">A service does not run.</exception>
    public async Task WaitAsync(RestorePlan plan, CancellationToken ct)
    {
        long started = context.Time.GetTimestamp();
        long changed = started;
        long reported = started;
        HashSet<TaskId> running = [];
        while (true)
        {
            List<TaskRecord> tasks = await ListTasksAsync(ct);
            if (!running.SetEquals(tasks.Where(static task => task.IsReady).Select(static task => task.Id)))
            {
                running = [.. tasks.Where(static task => task.IsReady).Select(static task => task.Id)];
                changed = context.Time.GetTimestamp();
            }

            Shortage[] shortages = await FindShortagesAsync(plan, tasks, ct);
            TimeSpan calm = context.Time.GetElapsedTime(changed);
            bool isStuck =
                shortages.Any(static one => one.LacksNode)
                && shortages.All(static one => one.LacksNode || one.WaitsForOthers)
                && calm >= (shortages.All(static one => one.IsCertain) ? ServiceHealth.StableFor : StuckAfter);
            bool isDone = shortages.Length == 0 && calm >= ServiceHealth.StableFor;
            if (isDone || isStuck || context.Time.GetElapsedTime(started) >= options.Timeout)
            {
                await ConcludeAsync(shortages);
                return;
            }

            if (shortages.Length > 0 && context.Time.GetElapsedTime(reported) >= ReportPeriod)
            {
                reported = context.Time.GetTimestamp();
                await context.Output.WriteLineAsync($"Waiting for {Describe(shortages)}");
            }

            await Task.Delay(PollPeriod, context.Time, ct);
        }
    }

    /// <summary>Returns a line for each place whose data the services had, and do not have now.</summary>
    public async Task<IReadOnlyList<string>> FindGapsAsync(RestorePlan plan, CancellationToken ct)
    {
        Dictionary<NodeId, string> nodes = (await _cluster.ListNodesAsync(ct)).ToDictionary(
            static node => node.Id,
            static node => node.Name
        );
        ILookup<ServiceId, string?> runsOn = (await ListTasksAsync(ct))
            .Where(static task => task.IsReady)
            .ToLookup(static task => task.ServiceId, task => nodes.GetValueOrDefault(task.NodeId));

        // Only a claim takes a task to its data.
        IEnumerable<string> unused =
            from placement in plan.Volumes
            where !plan.IsClaimed(placement.Volume)
            from service in source.State.Services
            where placement.Volume.Services.Contains(service.Spec.Name) && !service.Spec.Mode.IsJob()
            where source.State.RunningTasksOf(service.Id).Any(task => task.NodeId.ToString() == placement.Volume.NodeId)
            where !runsOn[service.Id].Contains(placement.Node)
            select $"service {service.Spec.Name} does not run on {placement.Node}, which has its {placement.Volume.Label}";
        return
        [
            .. source
                .Omissions.Where(static one => one.IsOnNode)
                .Select(static one => $"not in the backup: {one.Place.Describe(one.User)}"),
            .. source
                .Record.Volumes.Where(volume =>
                    plan.Volumes.All(one => one.Volume.Host != volume.Host || one.Volume.NodeId != volume.NodeId)
                )
                .Select(static volume => $"not restored: {volume.Label} of {volume.Node}"),
            .. unused,
        ];
    }

    private static string Describe(IEnumerable<Shortage> shortages) =>
        string.Join("; ", shortages.Select(static one => $"service {one.Service}: {one.Reason}"));

    /// <summary>The tasks of removed nodes look alive until the managers have caught up.</summary>
    private async Task<List<TaskRecord>> ListTasksAsync(CancellationToken ct) =>
        (await daemon.ListTasksAsync("", "", ct)).FindAll(task => !_oldNodes.Contains(task.NodeId));

    private async Task<Shortage[]> FindShortagesAsync(RestorePlan plan, List<TaskRecord> tasks, CancellationToken ct)
    {
        ClusterNodes nodes = await daemon.ReadNodesAsync(ct);
        ILookup<ServiceId, TaskRecord> byService = tasks.ToLookup(static task => task.ServiceId);
        return
        [
            .. (await _cluster.ListServicesAsync(ct))
                .Where(service => !service.Spec.Mode.IsJob() && !UsesAny(service, IsSkipped))
                .Select(service => FindShortage(plan, nodes, service, [.. byService[service.Id]]))
                .OfType<Shortage>(),
        ];
    }

    private bool IsSkipped(SavedVolume volume) => options.SkippedVolumes.Contains(volume.Name);

    private bool UsesAny(ServiceRecord service, Func<SavedVolume, bool> condition) =>
        source.Record.Volumes.Any(volume => volume.Services.Contains(service.Spec.Name) && condition(volume));

    private Shortage? FindShortage(RestorePlan plan, ClusterNodes nodes, ServiceRecord service, TaskRecord[] tasks)
    {
        // What did not run then, such as a replica that kept crashing, is not the restore's to repair.
        int ranThen = source.State.CountRunningTasks(service.Id);
        ServiceHealth health = nodes.Judge(service, tasks);
        int expected =
            service.Spec.Mode.IsGlobal() && ranThen > 0 ? Math.Max(1, health.Wanted) : Math.Min(ranThen, health.Wanted);
        int running = health.Available - health.Completed;
        if (running >= expected)
        {
            return null;
        }

        ClusterTime now = ClusterTime.FromUtc(context.Time.GetUtcNow());
        TaskDiagnosis[] troubles = [.. TaskDiagnosis.Of(service, tasks, now).Where(static one => !one.Task.IsReady)];
        string? obstacle = plan.Obstacles.GetValueOrDefault(service.Spec.Name);
        bool lacksNode = troubles.All(static one => one.WaitsForNode) && (troubles.Length > 0 || obstacle is not null);
        string reason = troubles.FirstOrDefault()?.Describe(now) ?? "it has no task yet";
        return new Shortage(service.Spec.Name, lacksNode ? obstacle ?? reason : reason)
        {
            LacksNode = lacksNode,
            IsCertain = obstacle is not null,
            WaitsForOthers = troubles.Any(static one => one.Task.WaitsForOthers),
            IsTolerable = lacksNode && running > 0 && !UsesAny(service, static _ => true),
        };
    }

    private async Task ConcludeAsync(Shortage[] shortages)
    {
        foreach (Shortage shortage in shortages.Where(static one => one.IsTolerable))
        {
            await context.Error.WriteLineAsync(
                $"warning: service {shortage.Service} lacks replicas: {shortage.Reason}"
            );
        }

        Shortage[] failed = Array.FindAll(shortages, static one => !one.IsTolerable);
        if (failed.Length > 0)
        {
            throw new CliException(
                $"not all services run: {Describe(failed)}; fix each, scale it to 0 or remove it, since backups stay "
                    + "paused until then"
            );
        }
    }

    /// <summary>A service with fewer running tasks than it had.</summary>
    private sealed record Shortage(string Service, string Reason)
    {
        public bool LacksNode { get; init; }

        /// <summary>Whether the plan has foreseen it, so that waiting cannot help.</summary>
        public bool IsCertain { get; init; }

        public bool WaitsForOthers { get; init; }

        /// <summary>Whether the service has no data and runs, only with fewer replicas.</summary>
        public bool IsTolerable { get; init; }
    }
}
