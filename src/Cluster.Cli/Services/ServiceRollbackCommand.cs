using Cluster.Api.V1;
using Cluster.Cli.Revisions;
using Cluster.Client.Services;

namespace Cluster.Cli.Services;

/// <summary>
/// <c>service rollback</c>: restores the last spec that has not failed. Running it again undoes the rollback.
/// </summary>
internal sealed class ServiceRollbackCommand : CliCommand
{
    private readonly Option<int> _to = RevisionOption.Create("the latest earlier one that has not failed");
    private readonly Option<bool> _detach;
    private readonly Option<TimeSpan?> _timeout = TimeoutFlag.Create();
    private readonly Option<bool> _quiet;
    private readonly Argument<string> _service;

    public ServiceRollbackCommand(CliContext context)
        : base(context, "rollback", "Roll a service back to the last revision that has not failed")
    {
        Add(_to);
        _detach = Switch("--detach", "Do not wait until the tasks are replaced", "-d");
        Add(_timeout);
        _quiet = Switch("--quiet", "Suppress progress output", "-q");
        _service = One("SERVICE", "Service name, id or id prefix");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        string name = flags.GetRequiredValue(_service);
        Service changed = await ServiceChange.RollBackAsync(daemon, name, flags.GetValue(_to), ct);
        await Output.WriteLineAsync(name);
        await Output.FlushAsync(ct);
        if (!flags.GetValue(_detach)) await ServiceWaiter.WaitAsync(daemon, Context, flags.GetValue(_quiet), [changed], flags.GetValue(_timeout), ct);
    }
}
