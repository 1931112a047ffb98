using Cluster.Api.Protection;
using Cluster.Api.V1;
using Cluster.Client.Doctor;
using Cluster.Model.Doctor;
using Grpc.Core;

namespace Cluster.Cli.Doctor;

/// <summary><c>doctor</c>: checks this machine or nodes of the cluster, and says how to fix what is wrong.</summary>
internal sealed class DoctorCommand : CliCommand
{
    private static readonly TimeSpan LocalTimeout = TimeSpan.FromMinutes(1);

    private readonly Option<bool> _all;
    private readonly Option<bool> _production;
    private readonly Option<string> _format;
    private readonly Argument<string[]> _nodes;

    public DoctorCommand(CliContext context)
        : base(context, "doctor", "Check this machine or the cluster's nodes for problems, and show how to fix them")
    {
        _all = Switch(
            "--all",
            "Check every node, and the ports and MTU between them (the default through a context)",
            "-a"
        );
        _production = Switch(
            "--production",
            "Also list what is unprotected, each with its fix, and exit with 1 unless nothing is; implies --all without NODE"
        );
        _format = Text("--format", "json, or a TEMPLATE such as '{{.Status}}'", "-f");
        _nodes = Added(
            new Argument<string[]>("NODE")
            {
                Description = "Node name, id, id prefix or 'self' (default: this machine, even if it is in no cluster)",
                Arity = ArgumentArity.ZeroOrMore,
            }
        );
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        string[] names = flags.GetValue(_nodes) ?? [];
        if (flags.GetValue(_all) && names.Length > 0)
        {
            throw new CliException("--all cannot be combined with node names");
        }

        if (flags.GetValue(_production))
        {
            await CheckProductionAsync(daemon, names, flags.GetValue(_format), ct);
            return;
        }

        bool isOfCluster = flags.GetValue(_all) || names.Length > 0 || daemon.IsRemote;
        List<HostReport> reports = isOfCluster
            ? await CheckNodesAsync(daemon, names, ct)
            : [await CheckHostAsync(daemon, ct)];
        await PrintAsync(flags.GetValue(_format), DoctorReport.ToJson(reports), DoctorReport.ToLines(reports));
        ExitCode = HasFailure(reports) ? 1 : 0;
    }

    private async Task CheckProductionAsync(
        DaemonConnection daemon,
        string[] names,
        string? format,
        CancellationToken ct
    )
    {
        ListUnprotectedResponse unprotected = await ListUnprotectedAsync(daemon, ct);
        List<HostReport> reports = await CheckNodesIfAllowedAsync(daemon, names, ct);
        bool isClean = unprotected.Groups.Count == 0 && !HasFailure(reports);
        JsonObject json = DoctorReport.ToJson(reports);
        json["Unprotected"] = UnprotectedList.ToJson(unprotected);
        if (!isClean)
        {
            json["Status"] = "failure";
        }

        await PrintAsync(format, json, DoctorReport.ToLines(reports).Concat(UnprotectedText.Of(unprotected)));
        ExitCode = isClean ? 0 : 1;
    }

    private async Task PrintAsync(string? format, JsonObject json, IEnumerable<string> text)
    {
        foreach (string line in ObjectFormat.Render(format, json) is { } formatted ? [formatted] : text)
        {
            await Output.WriteLineAsync(line);
        }
    }

    private static bool HasFailure(List<HostReport> reports) =>
        reports.SelectMany(static report => report.Findings).Any(static finding => finding.Failure);

    private static async Task<ListUnprotectedResponse> ListUnprotectedAsync(
        DaemonConnection daemon,
        CancellationToken ct
    )
    {
        try
        {
            return await daemon.CallAsync(() => daemon.ClusterStatus.ListUnprotectedAsync(new(), daemon.Soon(ct)));
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.Unimplemented)
        {
            throw new CliException(
                "this manager or the leader runs an older version, which cannot list what is unprotected: upgrade the managers"
            );
        }
    }

    /// <summary>Readers and teams may not examine the hosts, but still get their list.</summary>
    private static async Task<List<HostReport>> CheckNodesIfAllowedAsync(
        DaemonConnection daemon,
        string[] names,
        CancellationToken ct
    )
    {
        try
        {
            return await CheckNodesAsync(daemon, names, ct);
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.PermissionDenied)
        {
            Finding denied = Finding.Failure(
                Checks.Node,
                "not checked: this identity may not examine the hosts",
                "run it on a manager, or as an operator without a scope"
            );
            return [new HostReport { Name = "cluster", Findings = { denied.ToProto() } }];
        }
    }

    /// <summary>Has no deadline: the time grows with the cluster, and the manager limits each step.</summary>
    private static async Task<List<HostReport>> CheckNodesAsync(
        DaemonConnection daemon,
        string[] names,
        CancellationToken ct
    )
    {
        try
        {
            CheckNodesRequest request = new() { Nodes = { names } };
            using AsyncServerStreamingCall<HostReport> call = daemon.Doctor.CheckNodes(request, cancellationToken: ct);
            return await call.ResponseStream.ReadAllAsync(ct).ToListAsync(ct);
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.Unimplemented)
        {
            throw new CliException(
                "the manager runs an older version, which cannot check nodes: upgrade it, or use another manager"
            );
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.Unavailable)
        {
            throw daemon.Explain(e);
        }
    }

    private static async Task<HostReport> CheckHostAsync(DaemonConnection daemon, CancellationToken ct)
    {
        const string logHint = "'journalctl -u clusterd -n 50' shows its log";
        try
        {
            CallOptions options = new(deadline: daemon.Within(LocalTimeout), cancellationToken: ct);
            return await daemon.CallAsync(() => daemon.LocalDoctor.CheckHostAsync(new CheckHostRequest(), options));
        }
        catch (DaemonNotRunningException e)
        {
            return NotChecked(Finding.Failure(Checks.Daemon, e.Problem, $"run 'systemctl start clusterd'; {logHint}"));
        }
        catch (RpcException e) when (e.StatusCode is StatusCode.DeadlineExceeded or StatusCode.Unavailable)
        {
            return NotChecked(
                Finding.Failure(
                    Checks.Daemon,
                    "clusterd does not respond",
                    $"run 'systemctl restart clusterd'; {logHint}"
                )
            );
        }
        catch (RpcException e) when (e.StatusCode is StatusCode.Unimplemented or StatusCode.FailedPrecondition)
        {
            // An older daemon passes an unknown call to its manager role, and refuses it if it has none.
            return NotChecked(
                Finding.Failure(
                    Checks.Version,
                    "not checked: clusterd runs an older version",
                    "upgrade it, and restart it"
                )
            );
        }
    }

    private static HostReport NotChecked(Finding reason) =>
        new() { Name = Environment.MachineName, Findings = { reason.ToProto() } };
}
