using System.Globalization;
using Cluster.Api.V1;

namespace Cluster.Cli.Debugging;

/// <summary><c>debug memory</c>: shows how much memory this manager's daemon uses, and for what.</summary>
internal sealed class DebugMemoryCommand : CliCommand
{
    private readonly Option<string> _format;

    public DebugMemoryCommand(CliContext context)
        : base(context, "memory", "Show the memory usage of this manager") =>
        _format = Text("--format", "json, or a TEMPLATE such as '{{.Resident}} {{.Heap}}'");

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        DescribeManagerRequest request = new();
        ManagerMemory memory = (await daemon.CallAsync(() => daemon.Managers.DescribeManagerAsync(request, daemon.Soon(ct)))).Memory;
        JsonObject json = new()
        {
            ["Resident"] = memory.ResidentBytes,
            ["Heap"] = memory.HeapBytes,
            ["HeapUnused"] = memory.HeapUnusedBytes,
            ["HeapCommitted"] = memory.HeapCommittedBytes,
            ["LogEntries"] = memory.LogEntries,
            ["LogBytes"] = memory.LogBytes,
            ["HistoryBatches"] = memory.HistoryBatches,
            ["HistoryRows"] = memory.HistoryRows,
            ["HistoryBytes"] = memory.HistoryBytes,
        };
        await Output.WriteLineAsync(ObjectFormat.Render(flags.GetValue(_format), json) ?? string.Create(CultureInfo.InvariantCulture, $"""
            Resident: {Megabytes(memory.ResidentBytes)}
            Managed heap: {Megabytes(memory.HeapBytes)} alive, {Megabytes(memory.HeapUnusedBytes)} unused, {Megabytes(memory.HeapCommittedBytes)} held
            Log: {memory.LogEntries} entries, {Megabytes(memory.LogBytes)}
            Changes for watchers: {memory.HistoryRows} in {memory.HistoryBatches} versions, {Megabytes(memory.HistoryBytes)} of log
            """));
    }

    private static string Megabytes(ulong bytes) => string.Create(CultureInfo.InvariantCulture, $"{bytes / 1e6:F1} MB");
}

/// <summary>
/// <c>debug owned</c>: lists the tasks that this machine's agent holds. Anything here with another task's id is
/// orphaned.
/// </summary>
internal sealed class DebugOwnedCommand : CliCommand
{
    private readonly Option<string> _format;

    public DebugOwnedCommand(CliContext context)
        : base(context, "owned", "List the tasks assigned to this machine") =>
        _format = Text("--format", "json, or a TEMPLATE on {tasks, container_namespace}");

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        ListOwnedResponse response = await daemon.CallAsync(() => daemon.Node.ListOwnedAsync(new ListOwnedRequest(), daemon.Soon(ct)));
        JsonObject json = new() { ["tasks"] = JsonText.Of(response.TaskIds), ["container_namespace"] = response.ContainerNamespace };
        if (ObjectFormat.Render(flags.GetValue(_format), json) is { } text) await Output.WriteLineAsync(text);
        else foreach (string id in response.TaskIds) await Output.WriteLineAsync(id);
    }
}

/// <summary>
/// <c>debug raft</c>: shows this manager's view of the Raft group and, on the leader, the followers' progress.
/// </summary>
internal sealed class DebugRaftCommand : CliCommand
{
    private static readonly ListFormat Members = new(
        [
            new("ID", "MEMBER"), new("Node", "NODE"), new("Address", "ADDRESS"), new("Kind", "KIND"), new("Match", "MATCH"), new("Lag", "LAG"),
            new("InFlight", "IN FLIGHT"), new("Active", "ACTIVE"),
        ],
        "{{.ID}}\t{{.Node}}\t{{.Address}}\t{{.Kind}}\t{{.Match}}\t{{.Lag}}\t{{.InFlight}}\t{{.Active}}");

    private readonly Option<string> _format;

    public DebugRaftCommand(CliContext context)
        : base(context, "raft", "Show the Raft term, index, members and replication lag, as seen by this manager") =>
        _format = Text("--format", "json, or a TEMPLATE such as '{{.Term}} {{.Commit}}'");

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        DescribeManagerResponse raft = await daemon.CallAsync(
            () => daemon.Managers.DescribeManagerAsync(new DescribeManagerRequest(), daemon.Soon(ct)));
        JsonObject json = ToJson(raft);
        if (ObjectFormat.Render(flags.GetValue(_format), json) is { } text)
        {
            await Output.WriteLineAsync(text);
            return;
        }

        string leader = raft.LeaderMemberId == 0 ? "none" : Hex(raft.LeaderMemberId);
        string reached = $"synced {raft.SyncedIndex}, committed {raft.CommitIndex}, applied {raft.AppliedIndex}, snapshot {raft.SnapshotIndex}";
        await Output.WriteLineAsync(string.Create(CultureInfo.InvariantCulture, $"""
            Member {Hex(raft.RaftMemberId)} is {raft.RaftRole} in term {raft.Term}; leader: {leader}
            Log {raft.FirstIndex} to {raft.LastIndex}, {reached}; state version {raft.Version}
            Agent sessions here: {raft.AgentSessions}; sent to agents so far: {raft.AssignmentsSent} assignments, {raft.AssignmentBytesSent} bytes

            """));
        await Members.WriteAsync(Output, null, false, json["Members"]!.AsArray().Select(member => member!.AsObject()));
    }

    private static JsonObject ToJson(DescribeManagerResponse raft) => new()
    {
        ["Member"] = Hex(raft.RaftMemberId),
        ["Role"] = raft.RaftRole,
        ["Term"] = raft.Term,
        ["Leader"] = raft.LeaderMemberId == 0 ? "" : Hex(raft.LeaderMemberId),
        ["First"] = raft.FirstIndex,
        ["Last"] = raft.LastIndex,
        ["Synced"] = raft.SyncedIndex,
        ["Commit"] = raft.CommitIndex,
        ["Applied"] = raft.AppliedIndex,
        ["Snapshot"] = raft.SnapshotIndex,
        ["Version"] = raft.Version,
        ["AgentSessions"] = raft.AgentSessions,
        ["AssignmentsSent"] = raft.AssignmentsSent,
        ["AssignmentBytesSent"] = raft.AssignmentBytesSent,
        ["Members"] = new JsonArray([.. raft.Members.Select(member => ToJson(member, raft))]),
    };

    private static JsonObject ToJson(RaftMember member, DescribeManagerResponse raft)
    {
        // Only the leader knows the other members' progress.
        bool isKnown = raft.LeaderMemberId == raft.RaftMemberId || member.Id == raft.RaftMemberId;
        return new JsonObject
        {
            ["ID"] = Hex(member.Id),
            ["Node"] = member.NodeId,
            ["Address"] = member.Address,
            ["Kind"] = member.Voter ? "voter" : "learner",
            ["Match"] = isKnown ? member.MatchIndex : null,
            ["Lag"] = isKnown ? raft.LastIndex - Math.Min(raft.LastIndex, member.MatchIndex) : null,
            ["InFlight"] = isKnown ? member.InFlight : null,
            ["Active"] = isKnown ? member.Active : null,
        };
    }

    private static string Hex(ulong id) => id.ToString("x16", CultureInfo.InvariantCulture);
}
