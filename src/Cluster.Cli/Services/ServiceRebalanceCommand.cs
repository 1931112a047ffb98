using System.Globalization;
using Cluster.Api.V1;
using Cluster.Client.Services;
using Cluster.Client.Volumes;

namespace Cluster.Cli.Services;

/// <summary><c>service rebalance</c>: moves tasks to where the scheduler would put them now, then waits until they run there.</summary>
internal sealed class ServiceRebalanceCommand : CliCommand
{
    private static readonly ListFormat Format = new(
        [new("Name", "TASK"), new("From", "FROM"), new("To", "TO"), new("Reason", "WHY"), new("ID", "ID")],
        "{{.Name}}\t{{.From}}\t{{.To}}\t{{.Reason}}");

    private readonly Option<bool> _dryRun;
    private readonly Option<bool> _detach;
    private readonly Option<TimeSpan?> _timeout = TimeoutFlag.Create();
    private readonly Option<string> _format;
    private readonly Argument<string[]> _services;

    public ServiceRebalanceCommand(CliContext context)
        : base(
            context, "rebalance",
            "Spread tasks evenly again, for example after a node returns, using each service's update settings. Local volumes move with their tasks")
    {
        _dryRun = Switch("--dry-run", "Only print which tasks would move to which nodes, and why");
        _detach = Switch("--detach", "Do not wait until the tasks run elsewhere", "-d");
        Add(_timeout);
        _format = Text("--format", "table, json, TEMPLATE or 'table TEMPLATE', such as '{{.Name}} {{.To}}'");
        _services = Added(new Argument<string[]>("SERVICE")
        {
            Description = "Service names, ids or id prefixes (default: all services)",
            Arity = ArgumentArity.ZeroOrMore,
        });
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        RebalanceRequest request = new() { Services = { flags.GetValue(_services) ?? [] } };
        RebalanceRequest question = new(request) { DryRun = true };
        RebalanceResponse plan = await daemon.CallAsync(() => daemon.Control.RebalanceAsync(question, daemon.Soon(ct)));
        if (plan.Moves.Count == 0 && ListFormat.IsTable(flags.GetValue(_format)))
        {
            await Context.Error.WriteLineAsync("Nothing to move: tasks are where the scheduler would put them now.");
            return;
        }

        await Format.WriteAsync(Output, flags.GetValue(_format), quiet: false, plan.Moves.Select(static move => new JsonObject
        {
            ["Name"] = string.Create(CultureInfo.InvariantCulture, $"{move.Service}.{move.Slot}"),
            ["From"] = move.FromNode,
            ["To"] = move.ToNode,
            ["Reason"] = move.Reason,
            ["ID"] = move.TaskId,
        }));
        await Output.FlushAsync(ct);
        if (flags.GetValue(_dryRun) || plan.Moves.Count == 0) return;
        await daemon.ChangeAsync(
            id => daemon.Control.RebalanceAsync(new RebalanceRequest(request) { RequestId = id }, daemon.Soon(ct)), ct);
        if (flags.GetValue(_detach)) return;
        await WaitTimeout.WaitAsync(Context, flags.GetValue(_timeout), "moving volumes", WaitForVolumesAsync, ct);
        List<Service> moving = [];
        foreach (string service in plan.Moves.Select(static move => move.ServiceId).Distinct())
            moving.Add((await daemon.GetServiceAsync(service, ct)).Service);
        await ServiceWaiter.WaitAsync(daemon, Context, isQuiet: false, moving, flags.GetValue(_timeout), ct);

        async Task WaitForVolumesAsync(CancellationToken ending)
        {
            foreach (TaskMove move in plan.Moves.Where(static move => move.Volumes.Count > 0))
            {
                ListManagedVolumesRequest named = new() { Name = move.Volumes[0], Node = move.FromNode };
                foreach (ManagedVolumeState state in await VolumeMoves.ListAsync(daemon, named, ending) ?? [])
                    await VolumeMoves.WaitAsync(daemon, Context, state.Volume, move.ToNode, ending);
            }
        }
    }
}
