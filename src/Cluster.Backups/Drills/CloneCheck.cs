using Cluster.Api.V1;
using Cluster.Client.Clones;
using Cluster.Client.Ssh;
using Cluster.Client.Stacks;
using Cluster.Client.Tasks;
using Cluster.Model.Objects;

namespace Cluster.Backups.Drills;

/// <summary>Fills one clone, starts it, and checks it. Failures are <see cref="CliException"/>s.</summary>
internal sealed class CloneCheck(
    DaemonConnection daemon,
    CliContext context,
    DrillSettings settings,
    DrillPlan plan,
    PendingClone clone
)
{
    /// <summary>The time until the services were healthy.</summary>
    public TimeSpan RestoreDuration { get; private set; }

    /// <summary>The number of volumes that were restored, and of services that ran.</summary>
    public int CheckedCount { get; private set; }

    public async Task RunAsync(DrillVolumes volumes, CancellationToken ct)
    {
        foreach (string note in clone.Notes)
        {
            await context.Output.WriteLineAsync($"  isolation: {note}");
        }

        long started = context.Time.GetTimestamp();
        await volumes.RestoreAsync(clone, plan.Volumes, ct);
        IReadOnlyList<DrillService> services = plan.Stack.Services.IsEmpty ? [] : await StartAsync(ct);
        RestoreDuration = context.Time.GetElapsedTime(started);
        CheckedCount = plan.Volumes.Count + services.Count;
        foreach (DrillService service in services)
        {
            await context.Output.WriteLineAsync(
                service.IsChecked
                    ? $"  service {service.Name} is healthy"
                    : $"  not verified: service {service.Name}: it runs, but has no health check"
            );
        }

        foreach (DrillVolume volume in plan.Volumes)
        {
            if (!await volumes.IsMountedAsync(clone, volume, ct))
            {
                await context.Output.WriteLineAsync(
                    $"  not verified: {volume.Saved.Label}: its files are intact, but no task has used them"
                );
            }
        }

        if (plan.CommandService is { } name)
        {
            DrillService target = services.FirstOrDefault(one => one.Name == name)
                ?? throw new CliException($"the command did not run, because a clone leaves out service {name}");
            await RunCommandAsync(target, ct);
        }
    }

    private async Task<IReadOnlyList<DrillService>> StartAsync(CancellationToken ct)
    {
        Dictionary<string, string> originals = plan
            .Stack.Services.Select(static spec => spec.Name)
            .ToDictionary(clone.NameOf);
        Stack stack = await clone.StartAsync(ct);
        SortedDictionary<string, ServiceRecord> services = new(StringComparer.Ordinal);
        foreach ((Service service, _) in await daemon.ListStackServicesAsync(stack, ct))
        {
            services[originals[service.Spec.Name]] = service.ToModel();
        }

        return await new DrillHealth(daemon, context, services).WaitAsync(settings.StartTimeout, ct);
    }

    /// <summary>The output may have data, so it goes only to the log, and not into the reason that alerts send.</summary>
    private async Task RunCommandAsync(DrillService service, CancellationToken ct)
    {
        IEnumerable<string> words = settings.Command.Select(static word =>
            word.Any(char.IsWhiteSpace) ? ShellText.Quote(word) : word
        );
        await context.Output.WriteLineAsync($"  running in {service.Name}: {string.Join(' ', words)}");
        string task = service.Running is [var first, ..]
            ? first.Id.ToString()
            : throw new CliException($"service {service.Name} is between two runs, so the command cannot run in it");
        ExecStart start = new() { TaskId = task, Command = { settings.Command } };
        int exitCode = await ExecCall.RunAsync(context, daemon, isLocal: false, start, static _ => { }, ct);
        string outcome = $"the command in {service.Name} exited with code {exitCode}";
        if (exitCode != 0)
        {
            throw new CliException(outcome);
        }

        await context.Output.WriteLineAsync($"  {outcome}");
    }
}
