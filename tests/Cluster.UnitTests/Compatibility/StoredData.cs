using System.Globalization;
using System.Text.Json.Nodes;
using Cluster.Agent.Runtime;
using Cluster.Agent.Standalone;
using Cluster.Agent.State;
using Cluster.Api.Codec;
using Cluster.Api.V1;
using Cluster.Containers.Logs;
using Cluster.Containers.Volumes;
using Cluster.Model.States;
using Cluster.Model.Tokens;
using Cluster.Node.Keys;
using Cluster.Raft;
using Cluster.Raft.Storage;
using Cluster.Store;
using Cluster.Store.Replication;
using Cluster.UnitTests.Architecture;
using Google.Protobuf;
using AssignmentKind = Cluster.Model.States.AssignmentKind;
using NodeKeys = Cluster.Node.Keys.NodeKeys;
using StateReader = Cluster.Store.Snapshots.StateReader;

namespace Cluster.UnitTests.Compatibility;

/// <summary>What a release has stored (Stored/make), in a copy that today's code may write to, and what that finds in it.</summary>
internal sealed class StoredData : IDisposable
{
    private static readonly JsonFormatter Formatter = new(JsonFormatter.Settings.Default);

    private readonly string _directory = Directory.CreateTempSubdirectory("stored-").FullName;

    public StoredData(string release)
    {
        Release = Path.Combine(Sources.Root, "tests/Cluster.UnitTests/Compatibility/Stored", release);
        Copy(Release, _directory);
    }

    public string Release { get; }

    /// <summary>When the data was stored. Tests use it as the current time, so that certificates never expire.</summary>
    public DateTimeOffset MadeAt => DateTimeOffset.Parse(File.ReadAllText(PathOf("made")).Trim(), CultureInfo.InvariantCulture);

    public string PathOf(string name) => Path.Combine(_directory, name);

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    public static void Copy(string from, string to)
    {
        Directory.CreateDirectory(to);
        foreach (string directory in Directory.GetDirectories(from)) Copy(directory, Path.Combine(to, Path.GetFileName(directory)));
        foreach (string file in Directory.GetFiles(from)) File.Copy(file, Path.Combine(to, Path.GetFileName(file)));
    }

    public NodeKeys Keys() => new KeyStore(PathOf("state/node")).Load();

    /// <summary>Of the time when a lock was on.</summary>
    public NodeKeys LockedKeys()
    {
        KeyStore store = new(PathOf("locked"));
        string unlockKey = File.ReadAllText(PathOf("locked/unlock-key")).Trim();
        if (!store.IsLocked || !UnlockKeyText.TryParse(unlockKey, out byte[]? key) || !store.TryUnlock(key))
            throw new InvalidOperationException("the unlock key does not open the key store");
        return store.Load();
    }

    public static JsonNode Json(NodeKeys keys) => Json(NodeKeysCodec.ToStored(keys));

    /// <summary>A manager's snapshot with the log behind it.</summary>
    public StoreSnapshot Log()
    {
        NodeKeys keys = Keys();
        ManagerKeys manager = keys.Manager!;
        using FileRaftStorage storage = FileRaftStorage.Open(
            PathOf($"state/raft/{manager.Incarnation}"),
            new StorageIdentity(keys.ClusterId.Value, manager.Incarnation, new MemberId(manager.RaftMemberId)),
            new RaftDataKeys(manager.DataKey, manager.OlderDataKeys),
            new FileRaftStorageOptions { SegmentBytes = 1 << 20 });
        StoreReplica replica = new(new StoreReplicaOptions());
        SnapshotMetadata snapshot = storage.Recovered.Snapshot ?? throw new InvalidOperationException("there is no snapshot");
        using (Stream content = storage.OpenSnapshot(snapshot)) replica.Restore(StateReader.Read(content, CancellationToken.None));
        foreach (Cluster.Raft.LogEntry entry in storage.Recovered.Entries)
            if (entry.Index > snapshot.Index && entry.Kind == EntryKind.Data) replica.Apply(entry.Data);
        return replica.Committed;
    }

    public static JsonNode Json(StoreSnapshot state, params IEnumerable<Table> tables) =>
        new JsonArray([.. tables.SelectMany(state.RowsOf).Select(static row => Json(RowCodec.ToProto(row)))]);

    /// <summary>What an agent knows, through the codec and back.</summary>
    public JsonNode Agent(AgentStateIdentity identity)
    {
        using AgentStateFile file = AgentStateFile.Open(PathOf("state/agent/tasks"), identity);
        if (file.Damage is { } damage) throw new InvalidOperationException(damage);
        AgentState state = file.Loaded;
        Dictionary<Cluster.Model.Ids.TemplateId, Cluster.Model.Objects.TaskTemplate> templates = [];
        JsonArray items = [];
        foreach (PackedItem item in state.Items)
        {
            object? content = item.Key.Kind == AssignmentKind.Secret ? null : AssignmentCodec.ReadContent(item, templates.GetValueOrDefault);
            if (content is Cluster.Model.Objects.TaskTemplate template) templates[template.Id] = template;
            items.Add(new JsonObject
            {
                ["key"] = item.Key.ToString(),
                ["digest"] = item.Digest.ToString("x32", null),
                ["content"] = content is null ? null : Json(ParserOf(item.Key.Kind).ParseFrom(AssignmentCodec.WriteContent(content))),
            });
        }

        return new JsonObject
        {
            ["incarnation"] = state.Incarnation,
            ["version"] = state.Version,
            ["items"] = items,
            ["statuses"] = new JsonArray([.. state.Statuses.Select(static status => new JsonObject
            {
                ["task"] = status.TaskId.ToString(), ["status"] = Json(status.Status.ToProto()), ["isCleared"] = status.IsCleared,
            })]),
        };
    }

    /// <summary>Containers and networks of the machine, and volumes with what is in them.</summary>
    public JsonNode Machine()
    {
        (IReadOnlyList<Cluster.Agent.Standalone.StandaloneContainer> containers, var unreadable) =
            new StandaloneContainerStore(PathOf("state/containers")).Load();
        (IReadOnlyList<Cluster.Model.Objects.NetworkRecord> networks, var others) = new LocalNetworkFiles(PathOf("state/containers/networks")).Load();
        if (unreadable.Count + others.Count > 0) throw new InvalidOperationException(string.Join('\n', unreadable.Values.Concat(others.Values)));
        using VolumeStore volumes = new(PathOf("state/volumes"));
        return new JsonObject
        {
            ["containers"] = new JsonArray([.. containers.Select(static container => Json(container.ToProto()))]),
            ["networks"] = new JsonArray([.. networks.Select(static network => Json(network.ToProto()))]),
            ["volumes"] = new JsonArray([.. volumes.Named().Select(volume => new JsonObject
            {
                ["name"] = volume.Name,
                ["labels"] = volumes.SettingsOf(volume.Name).Labels.ToString(),
                ["files"] = new JsonArray(
                    [.. volume.GetFiles().Select(static file => JsonValue.Create($"{file.Name}: {File.ReadAllText(file.FullName)}"))]),
            })]),
        };
    }

    public async Task<JsonNode> LogsAsync()
    {
        JsonArray logs = [];
        foreach (string directory in Directory.GetDirectories(PathOf("state/logs"), "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal))
        {
            LogDirectory log = new(directory);
            if (log.Segments().Count == 0) continue;
            JsonArray lines = [];
            await foreach (ContainerLogLine line in new LogReader(log, static () => null).ReadAsync(LogQuery.All, CancellationToken.None))
                lines.Add($"{line.At:O} {line.Stream} {System.Text.Encoding.UTF8.GetString(line.Data.Span)}");
            logs.Add(new JsonObject { ["log"] = Path.GetFileName(directory), ["lines"] = lines });
        }

        return logs;
    }

    public static JsonNode Json(IMessage message) => JsonNode.Parse(Formatter.Format(message))!;

    private static MessageParser ParserOf(AssignmentKind kind) => kind switch
    {
        AssignmentKind.Template => TaskTemplate.Parser,
        AssignmentKind.Task => TaskAssignment.Parser,
        AssignmentKind.Node => NodeEndpoint.Parser,
        AssignmentKind.Network => NetworkAssignment.Parser,
        AssignmentKind.Service => ServiceEndpoint.Parser,
        AssignmentKind.Endpoint => TaskEndpoint.Parser,
        AssignmentKind.Attachment => ContainerAttachment.Parser,
        AssignmentKind.Volume => VolumeAssignment.Parser,
        AssignmentKind.Routes => RoutesOfService.Parser,
        _ => throw new InvalidOperationException($"{kind} has no content on the disk"),
    };
}
