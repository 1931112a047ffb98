using Cluster.Client.Explanations;
using Cluster.Model.Health;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.States;
using Cluster.Model.Time;

namespace Cluster.Backups.Drills;

/// <summary>
/// Waits until all services of a clone are healthy at once. Tasks may fail meanwhile: many
/// programs exit until their database has recovered.
/// </summary>
/// <param name="daemon">Any manager.</param>
/// <param name="context">Gets the last output of tasks that have failed.</param>
/// <param name="services">The clone's services by their names in production.</param>
internal sealed class DrillHealth(
    DaemonConnection daemon,
    CliContext context,
    IReadOnlyDictionary<string, ServiceRecord> services
)
{
    private static readonly TimeSpan PollPeriod = TimeSpan.FromMilliseconds(500);

    /// <summary>Without a health check, a program that exits soon must not count as running.</summary>
    private static readonly TimeSpan StableFor = TimeSpan.FromSeconds(5);

    /// <exception cref="CliException">A service is not healthy in time.</exception>
    public async Task<IReadOnlyList<DrillService>> WaitAsync(TimeSpan timeout, CancellationToken ct)
    {
        long started = context.Time.GetTimestamp();
        long changed = started;
        HashSet<TaskId> running = [];
        while (true)
        {
            List<DrillService> all = await ReadAsync(ct);
            HashSet<TaskId> runningNow = [.. all.SelectMany(static one => one.Running).Select(static task => task.Id)];
            if (!runningNow.SetEquals(running))
            {
                running = runningNow;
                changed = context.Time.GetTimestamp();
            }

            List<DrillService> down = all.FindAll(static one => !one.IsUp);
            bool isProven = all.All(static one => one.IsChecked) || context.Time.GetElapsedTime(changed) >= StableFor;
            if (down.Count == 0 && isProven)
            {
                return all;
            }

            if (down.Count > 0 && context.Time.GetElapsedTime(started) >= timeout)
            {
                throw new CliException(
                    $"not healthy within {GoDuration.Format(timeout)}: {await ExplainAsync(down, ct)}"
                );
            }

            await Task.Delay(PollPeriod, context.Time, ct);
        }
    }

    private async Task<List<DrillService>> ReadAsync(CancellationToken ct)
    {
        ClusterNodes nodes = await daemon.ReadNodesAsync(ct);
        List<DrillService> all = [];
        foreach ((string name, ServiceRecord service) in services)
        {
            List<TaskRecord> tasks = await daemon.ListTasksAsync(service.Id.ToString(), "", ct);
            all.Add(new DrillService(name, nodes.Judge(service, tasks), tasks));
        }

        return all;
    }

    private async Task<string> ExplainAsync(List<DrillService> down, CancellationToken ct)
    {
        ClusterTime now = ClusterTime.FromUtc(context.Time.GetUtcNow());
        List<string> reasons = [];
        foreach (DrillService service in down)
        {
            TaskDiagnosis? trouble = TaskDiagnosis
                .Of(service.Health.Service, service.Tasks, now)
                .FirstOrDefault(one => !service.Running.Contains(one.Task));
            reasons.Add($"service {service.Name} {trouble?.Describe(now) ?? "lacks a running task"}");
            if (trouble is not null)
            {
                IReadOnlyList<string> lines = await LastLines.TellAsync(
                    daemon,
                    service.Name,
                    trouble.Ended ?? trouble.Task,
                    ct
                );
                await context.Output.WriteLineAsync($"  {string.Join('\n', lines)}");
            }
        }

        return string.Join("; ", reasons);
    }
}

/// <summary>A service of a clone at one moment, with its name in production.</summary>
internal sealed record DrillService(string Name, ServiceHealth Health, IReadOnlyList<TaskRecord> Tasks)
{
    public IReadOnlyList<TaskRecord> Running { get; } = [.. Health.ReadyTasks];

    /// <summary>A drill has only services that ran in production.</summary>
    public bool IsUp => Health.State == HealthState.Ready;

    public bool IsChecked => Running.Count > 0 && Running.All(static task => task.Status.Cause == TaskCause.Healthy);
}
