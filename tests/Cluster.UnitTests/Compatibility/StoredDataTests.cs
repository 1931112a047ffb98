using System.Globalization;
using System.Security.Cryptography.X509Certificates;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cluster.Age;
using Cluster.Agent.State;
using Cluster.Api.V1;
using Cluster.Backups;
using Cluster.Client.Contexts;
using Cluster.Model;
using Cluster.Model.Certificates;
using Cluster.Node.Keys;
using Cluster.Store;
using Cluster.UnitTests.Cli.Backups;
using Cluster.UnitTests.Manager;
using Cluster.UnitTests.Node.Lifecycle;
using Xunit;
using NodeKeys = Cluster.Node.Keys.NodeKeys;
using StateReader = Cluster.Store.Snapshots.StateReader;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Compatibility;

/// <summary>
/// What a release has stored opens, whole: each value that its programs wrote is found where it was. What was found then is beside the data
/// (<c>found/*.json</c>); fields that are new are passed over. Stored/make says how both are made.
/// </summary>
public abstract class StoredDataTests(string release) : IDisposable
{
    private const string RecordVariable = "CLUSTER_RECORD_STORED";

    private static readonly JsonSerializerOptions Readable =
        new() { WriteIndented = true, IndentSize = 1, Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>Rows that nobody changes by the way, as nodes do theirs.</summary>
    private static readonly Table[] Lasting =
        [Table.Services, Table.Templates, Table.Networks, Table.Secrets, Table.Stacks, Table.Revisions, Table.Volumes, Table.VolumeClaims];

    private readonly StoredData _stored = new(release);

    private protected StoredData Stored => _stored;

    public void Dispose()
    {
        _stored.Dispose();
        GC.SuppressFinalize(this);
    }

    [Fact]
    public void A_managers_log_and_snapshot() => Check("log", StoredData.Json(_stored.Log(), StoreView.Tables));

    [Fact]
    public void Key_stores() => Check("keys", new JsonArray(StoredData.Json(_stored.Keys()), StoredData.Json(_stored.LockedKeys())));

    [Fact]
    public void An_agents_state()
    {
        NodeKeys keys = _stored.Keys();
        Check("agent", _stored.Agent(new AgentStateIdentity(keys.ClusterId, keys.NodeId)));
    }

    [Fact]
    public void Containers_networks_and_volumes_of_a_machine() => Check("machine", _stored.Machine());

    [Fact]
    public async Task Logs_of_containers() => Check("logs", await _stored.LogsAsync());

    [Theory]
    [InlineData("plain")]
    [InlineData("passphrase")]
    [InlineData("recipient")]
    public void Backups(string kind)
    {
        BackupFile backup = new(_stored.PathOf($"{kind}.backup"));
        if (kind == "passphrase") Assert.True(backup.Unlock([new Passphrase("a long passphrase")]));
        if (kind == "recipient") Assert.True(backup.Unlock([X25519Identity.Parse(AgeKeys.Identity)!]));
        backup.Check(CancellationToken.None);
        using Stream content = backup.OpenContent();
        StoreSnapshot state = StateReader.Read(content, CancellationToken.None), log = _stored.Log();
        Assert.Equal(log.Cluster!.Root, state.Cluster!.Root);
        Assert.Equal(log.Cluster.Routes, state.Cluster.Routes);
        Assert.Equal(StoredData.Json(log, Lasting).ToJsonString(), StoredData.Json(state, Lasting).ToJsonString());
        Assert.True(state.CountOf(Table.Services) > 2 && state.CountOf(Table.Secrets) > 1);
    }

    [Fact]
    public void Identities_contexts_and_what_browsers_import()
    {
        ContextStore contexts = new(name => name == "XDG_CONFIG_HOME" ? _stored.PathOf("") : null);
        Assert.Equal(("production", "production"), (contexts.Current, Assert.Single(contexts.List())));
        IdentityBundle kept = contexts.Load("production"), ops = IdentityBundle.Read(_stored.PathOf("ops.cluster.pem"));
        Assert.Equal(["192.0.2.1:2377"], kept.Managers);
        Assert.Equal((kept.CertificatePem, kept.KeyPem), (ops.CertificatePem, ops.KeyPem));
        Assert.Equal(kept.RootsPem, ops.RootsPem);
        X509Certificate2Collection browser = X509CertificateLoader.LoadPkcs12CollectionFromFile(
            _stored.PathOf("viewer.p12"), File.ReadAllText(_stored.PathOf("viewer.password")).Trim());
        UserIdentity viewer = UserIdentity.TryRead(Assert.Single(browser, static certificate => certificate.HasPrivateKey))!;
        Check("people", new JsonArray(Describe(ops.Person), Describe(viewer), string.Join(' ', ops.Managers)));

        // The members that the releases had.
        static string Describe(UserIdentity? user) =>
            $"UserIdentity {{ ClusterId = {user?.ClusterId}, Name = {user?.Name}, Role = {user?.Role} }}";
    }

    /// <summary>And goes on from there, with what is new.</summary>
    [Fact]
    public async Task A_manager_starts_with_all_of_it()
    {
        SetClock clock = new() { Ahead = _stored.MadeAt + TimeSpan.FromMinutes(1) - TimeProvider.System.GetUtcNow() };
        await using NodeDaemon node = await NodeDaemon.StartAsync(state => StoredData.Copy(_stored.PathOf("state"), state), clock);
        Assert.Equal(LocalNodeState.Active, await node.StateAsync());
        string[] before = [.. _stored.Log().Services.Select(service => service.Spec.Name)];
        Assert.Equal(before, await node.ServicesAsync());
        await node.CreateServiceAsync("later", "x");
        await node.RestartAsync();
        Assert.Equal([.. before, "later"], (await node.ServicesAsync()).OrderBy(name => name == "later"));
        await NodeDaemon.UntilAsync(async () =>
            (await node.Control.GetClusterAsync(new GetClusterRequest())).Cluster.FeatureLevel == FeatureLevels.Supported);
    }

    [Fact]
    public async Task Its_identities_keep_their_rights_until_they_are_revoked()
    {
        SetClock clock = new() { Ahead = _stored.MadeAt + TimeSpan.FromMinutes(1) - TimeProvider.System.GetUtcNow() };
        await using NodeDaemon node = await NodeDaemon.StartAsync(state => StoredData.Copy(_stored.PathOf("state"), state), clock);
        await Identities.ReleasedIdentities.CheckAsync(node, _stored.PathOf(""), areRecorded: _stored.Log().Identities.Any());
    }

    private protected void Check(string name, JsonNode found)
    {
        string path = Path.Combine(_stored.Release, "found", $"{name}.json");
        if (Environment.GetEnvironmentVariable(RecordVariable) == release)
        {
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            File.WriteAllText(path, found.ToJsonString(Readable) + "\n");
        }

        string[] lost = [.. Lost(JsonNode.Parse(File.ReadAllText(path)), found, name)];
        Assert.True(
            lost.Length == 0,
            $"the release {Path.GetFileName(_stored.Release)} has stored this, and today's code does not find it:\n{string.Join('\n', lost)}\n"
                + "People upgrade with such data: read the old form beside the new one.");
    }

    /// <summary>What is in the first and not the same in the second, each with its path.</summary>
    private static IEnumerable<string> Lost(JsonNode? before, JsonNode? now, string path) => (before, now) switch
    {
        (JsonObject fields, JsonObject others) => fields.SelectMany(field => Lost(field.Value, others[field.Key], $"{path}.{field.Key}")),
        (JsonArray items, JsonArray others) when items.Count == others.Count =>
            items.SelectMany((item, index) => Lost(item, others[index], $"{path}[{index.ToString(CultureInfo.InvariantCulture)}]")),
        (JsonArray items, JsonArray others) when items.Count < others.Count =>
            items.Where(item => others.All(other => Lost(item, other, "").Any()))
                .Select(item => $"{path}[]: {Text(item)} was stored, and is not found"),
        _ => JsonNode.DeepEquals(before, now) ? [] : [$"{path}: {Text(before)} was stored, {Text(now)} is found"],
    };

    private static string Text(JsonNode? value) => value?.ToJsonString() is { } text ? text[..Math.Min(200, text.Length)] : "nothing";
}
