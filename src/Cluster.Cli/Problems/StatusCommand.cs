using Cluster.Api.Protection;
using Cluster.Api.V1;
using Cluster.Model.Time;
using Grpc.Core;

namespace Cluster.Cli.Problems;

/// <summary><c>status</c>: says whether all is well, and lists the cluster's problems.</summary>
internal sealed class StatusCommand : CliCommand
{
    private readonly Option<string> _format;

    public StatusCommand(CliContext context)
        : base(
            context,
            "status",
            "Show the state of the cluster and its problems; exits with 1 unless all is known to be well"
        )
    {
        _format = Text("--format", "json, or a TEMPLATE such as '{{.Status}}'", "-f");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        GetStatusResponse answer = await ReadAsync(daemon, ct);

        // Only a leader knows the receivers, and what is unprotected.
        bool hasLeader = answer.HasSpareManagers;
        StatusReport report = new(answer) { Unprotected = hasLeader ? await CountUnprotectedAsync(daemon, ct) : null };
        ClusterTime now = ClusterTime.FromUtc(Context.Time.GetUtcNow());
        string? formatted = ObjectFormat.Render(flags.GetValue(_format), StatusJson.Of(report));
        foreach (string line in formatted is null ? StatusText.Of(report, now) : [formatted])
        {
            await Output.WriteLineAsync(line);
        }

        if (hasLeader)
        {
            await WarnOfSilentReceiversAsync(daemon, ct);
        }

        ExitCode = report.Verdict == StatusReport.Ok ? 0 : 1;
    }

    private async Task WarnOfSilentReceiversAsync(DaemonConnection daemon, CancellationToken ct)
    {
        ListAlertsResponse alerts;
        try
        {
            alerts = await daemon.Alerts.ListAsync(ct);
        }
        catch (RpcException) when (!ct.IsCancellationRequested)
        {
            return; // the list of problems has been printed, and does not depend on this
        }

        await Alerts.PausedReceivers.WarnAsync(alerts, Context.Error);
        foreach (AlertReceiver receiver in alerts.Receivers.Select(static listed => listed.Receiver))
        {
            if (receiver.Status is { Error.Length: > 0 } status)
            {
                await Context.Error.WriteLineAsync(
                    $"warning: alerts do not reach {receiver.Spec.Name}: {status.Error}"
                );
            }
        }
    }

    private static async Task<int?> CountUnprotectedAsync(DaemonConnection daemon, CancellationToken ct)
    {
        try
        {
            return (await daemon.ClusterStatus.ListUnprotectedAsync(new(), daemon.Soon(ct))).CountItems();
        }
        catch (RpcException) when (!ct.IsCancellationRequested)
        {
            return null; // the manager is older, or the leader has just gone; the list of problems does not depend on this
        }
    }

    private static async Task<GetStatusResponse> ReadAsync(DaemonConnection daemon, CancellationToken ct)
    {
        try
        {
            GetStatusRequest request = new() { WaitForNodes = true };
            return await daemon.CallAsync(() => daemon.ClusterStatus.GetStatusAsync(request, daemon.Soon(ct)));
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.Unimplemented)
        {
            throw new CliException(
                "the manager runs an older version, which does not look for problems: upgrade it, or use another manager"
            );
        }
    }
}
