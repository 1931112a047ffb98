using Cluster.Api.V1;
using Cluster.Client.Volumes;
using Cluster.Model.Volumes;
using Grpc.Core;

namespace Cluster.Cli.Volumes;

/// <summary><c>volume verify</c>: checks replicas and snapshots against their checksums, and repairs replicas.</summary>
internal sealed class VolumeVerifyCommand : VolumeCommand
{
    private const string PrimaryRole = "primary";
    private const string ReplicaRole = "replica";
    private const string SnapshotRole = "snapshot";

    private static readonly ListFormat Format = new(
        [
            new("Node", "NODE"),
            new("Role", "ROLE"),
            new("Snapshot", "SNAPSHOT"),
            new("Status", "STATUS"),
            new("Detail", "DETAIL"),
        ],
        "{{.Node}}\t{{.Role}}\t{{.Snapshot}}\t{{.Status}}\t{{.Detail}}"
    );

    private readonly Argument<string> _volume;
    private readonly Option<bool> _dryRun;
    private readonly Option<string> _acceptDamage;
    private readonly Option<string> _format;

    public VolumeVerifyCommand(CliContext context)
        : base(
            context,
            "verify",
            "Check the replicas and snapshots of a volume against their checksums, and repair the replicas"
        )
    {
        NodeFlag.Description = "Check only this node";
        _volume = One("VOLUME", "Volume name");
        _dryRun = Switch("--dry-run", "Report damage, but repair nothing", "--check-only");
        _acceptDamage = Text(
            "--accept-damage",
            "Make this damaged snapshot or replica usable as it is, if no intact one is left; missing data becomes zeros"
        );
        _format = Text("--format", "table, json, TEMPLATE or 'table TEMPLATE', such as '{{.Node}} {{.Status}}'");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        string volume = flags.GetRequiredValue(_volume);
        bool repairs = !flags.GetValue(_dryRun);
        string? accepted = flags.GetValue(_acceptDamage);
        if (accepted is not null && !repairs)
        {
            throw new CliException("--accept-damage changes a snapshot, so it cannot be combined with --dry-run");
        }

        // An invalid format must fail before a check that can take hours.
        await Format.WriteAsync(TextWriter.Null, flags.GetValue(_format), quiet: false, []);
        List<Row> rows = accepted is null
            ? await VerifyAsync(await PlanAsync(flags, daemon, volume, repairs, ct), ct)
            : await AcceptAsync(daemon, volume, accepted, flags.GetValue(NodeFlag), ct);
        if (rows.Count == 0)
        {
            await Context.Error.WriteLineAsync($"volume {volume} has no replicas or snapshots to verify");
            return;
        }

        await Format.WriteAsync(Output, flags.GetValue(_format), quiet: false, rows.Select(ToJson));
        RequireSound(volume, rows, repairs);
    }

    /// <summary>Returns a request for each node that should have a replica, or has a user's snapshot.</summary>
    private async Task<List<Check>> PlanAsync(
        ParseResult flags,
        DaemonConnection daemon,
        string volume,
        bool repairs,
        CancellationToken ct
    )
    {
        List<VolumeNode> nodes = await ListNodesAsync(flags, daemon, volume, withSize: false, ct);
        List<ManagedVolume> records = await ListRecordsAsync(daemon, nodes, volume, ct);
        List<Check> checks = [.. nodes.SelectMany(node => ChecksOf(node, volume, records, repairs))];
        if (checks.Count == 0 && nodes.All(node => node.Find(volume) is null))
        {
            bool isCsi = await FindCsiAsync(flags, daemon, volume, ct) is not null;
            throw isCsi
                ? new CliException($"volume {volume} belongs to a CSI driver: only local volumes have checksums")
                : VolumeNode.NoVolume(nodes, volume);
        }

        await VolumeNode.WarnAsync(Context, nodes.Where(node => checks.All(check => check.Node != node)));
        return checks;
    }

    private static async Task<List<ManagedVolume>> ListRecordsAsync(
        DaemonConnection daemon,
        List<VolumeNode> nodes,
        string volume,
        CancellationToken ct
    )
    {
        if (nodes is [{ IsInCluster: false } here])
        {
            return here.SnapshotsOf(volume).Any(static one => VolumeSnapshotNames.IsCopy(one.Name))
                ? throw new CliException($"volume {volume} is replicated: run this command on a manager")
                : [];
        }

        IReadOnlyList<ManagedVolumeState>? states = await VolumeMoves.ListAsync(daemon, new() { Name = volume }, ct);
        return [.. (states ?? []).Select(static state => state.Volume)];
    }

    private static List<Check> ChecksOf(VolumeNode node, string volume, List<ManagedVolume> records, bool repairs)
    {
        string nodeId = node.Found.NodeId;
        VolumeRequest plain = new()
        {
            Action = VolumeAction.Verify,
            Volume = volume,
            Repair = repairs,
        };

        // Nodes can have different volumes of one name, and replicas of each other's.
        List<Check> checks = [];
        foreach (ManagedVolume record in records)
        {
            if (record.NodeId == nodeId)
            {
                checks.Add(new Check(node, PrimaryRole, new VolumeRequest(plain) { VolumeId = record.Id }));
            }
            else if (record.Holders.Any(holder => holder.NodeId == nodeId && !holder.Leaving))
            {
                VolumeRequest request = new(plain) { VolumeId = record.Id, PrimaryNodeId = record.NodeId };
                checks.Add(new Check(node, ReplicaRole, request));
            }
        }

        bool hasSnapshots = node.SnapshotsOf(volume).Any(static one => !VolumeSnapshotNames.IsCopy(one.Name));
        bool mayHaveSnapshots = node.Found.Error.Length > 0 && node.Find(volume) is not null;
        if (checks.Count == 0 && (hasSnapshots || mayHaveSnapshots))
        {
            checks.Add(new Check(node, SnapshotRole, plain));
        }

        return checks;
    }

    /// <summary>The primary comes first, because the replicas are repaired from it.</summary>
    private static async Task<List<Row>> VerifyAsync(List<Check> checks, CancellationToken ct)
    {
        ILookup<bool, Check> byIsPrimary = checks.ToLookup(static check => check.Role == PrimaryRole);
        List<Row>[] primaries = await Task.WhenAll(byIsPrimary[true].Select(check => AskAsync(check, ct)));
        List<Row>[] others = await Task.WhenAll(byIsPrimary[false].Select(check => AskAsync(check, ct)));
        return [.. primaries.Concat(others).SelectMany(static rows => rows).Distinct()];
    }

    private static async Task<List<Row>> AcceptAsync(
        DaemonConnection daemon,
        string volume,
        string snapshot,
        string? nodeName,
        CancellationToken ct
    )
    {
        VolumeNode node = await VolumeNode.FindAsync(daemon, volume, snapshot, nodeName, ct);
        VolumeRequest request = new()
        {
            Action = VolumeAction.AcceptDamage,
            Volume = volume,
            Snapshot = snapshot,
        };
        return await AskAsync(new Check(node, ReplicaRole, request), ct);
    }

    private static async Task<List<Row>> AskAsync(Check check, CancellationToken ct)
    {
        string? error = check.Node.Found.Error;
        if (error.Length == 0)
        {
            try
            {
                byte[] answer = await check.Node.AskAsync(check.Request, ct);
                return [.. SnapshotVerdicts.Parser.ParseFrom(answer).Verdicts.Select(verdict => RowOf(check, verdict))];
            }
            catch (Exception e) when (!ct.IsCancellationRequested && e is CliException or RpcException)
            {
                error = ErrorText.Describe(e);
            }
        }

        return [RowOf(check, new SnapshotVerdict { Detail = $"the node was not checked: {error}" })];
    }

    private static Row RowOf(Check check, SnapshotVerdict verdict)
    {
        bool isUsers = verdict.Snapshot.Length > 0 && !VolumeSnapshotNames.IsCopy(verdict.Snapshot);
        return new Row(check.Node.Name, isUsers ? SnapshotRole : check.Role, verdict);
    }

    private static JsonObject ToJson(Row row) =>
        new()
        {
            ["Node"] = row.Node,
            ["Role"] = row.Role,
            ["Snapshot"] = row.Verdict.Snapshot,
            ["Status"] = row.Verdict.Condition switch
            {
                SnapshotCondition.Sound => "ok",
                SnapshotCondition.Repaired => "repaired",
                SnapshotCondition.Damaged => "damaged",
                SnapshotCondition.NoChecksums => "no checksums",
                SnapshotCondition.Accepted => "accepted",
                _ => "unverified",
            },
            ["Detail"] = row.Verdict.Detail,
        };

    private static void RequireSound(string volume, List<Row> rows, bool repairs)
    {
        List<Row> damaged = rows.FindAll(static row => row.Verdict.Condition == SnapshotCondition.Damaged);
        if (damaged.Count > 0)
        {
            bool canRepair = !repairs && damaged.Any(static row => row.Role != SnapshotRole);
            string hint = canRepair ? $": 'cluster volume verify {volume}' repairs replicas" : "";
            throw new CliException($"volume {volume} has damaged data on {NodesOf(damaged)}{hint}");
        }

        List<Row> unverified = rows.FindAll(static row => row.Verdict.Condition == SnapshotCondition.Unspecified);
        if (unverified.Count > 0)
        {
            throw new CliException($"volume {volume} was not verified on {NodesOf(unverified)}");
        }
    }

    private static string NodesOf(List<Row> rows) => string.Join(", ", rows.Select(static row => row.Node).Distinct());

    private sealed record Check(VolumeNode Node, string Role, VolumeRequest Request);

    private sealed record Row(string Node, string Role, SnapshotVerdict Verdict);
}
