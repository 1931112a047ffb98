using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Cluster.Api.V1;
using Cluster.Client.Contexts;
using Cluster.UnitTests.Cli.Fakes;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Cli;

/// <summary>Managers, and ways to clusters elsewhere.</summary>
public sealed class ManagerCommandTests : IAsyncLifetime
{
    private readonly string _directory = Directory.CreateTempSubdirectory("cli-").FullName;
    private FakeDaemon _daemon = null!;

    public async Task InitializeAsync()
    {
        _daemon = await FakeDaemon.StartAsync();
        _daemon.Control.Nodes.Add(Records.Node(Records.W1, "w1"));
        _daemon.Control.Services.Add(Records.Web());
        _daemon.Control.Tasks.Add(Records.Task(1, 1, TaskState.Running));
    }

    public async Task DisposeAsync()
    {
        await _daemon.DisposeAsync();
        Directory.Delete(_directory, recursive: true);
    }

    [Fact]
    public async Task Promotes_and_demotes()
    {
        CliResult promoted = await _daemon.RunAsync("node", "promote", "w1");
        Assert.Equal("Node w1 promoted to a manager in the cluster.\n", promoted.Output);
        Assert.Equal("in a few seconds 'cluster node ls' will show w1 as Reachable\n", promoted.Error);
        UpdateNodeRequest request = Assert.IsType<UpdateNodeRequest>(Assert.Single(_daemon.Control.Changes));
        Assert.Equal((Records.W1, NodeRole.Manager), (request.NodeId, request.Spec.Role));
        CliResult again = await _daemon.RunAsync("node", "promote", "w1");
        Assert.Equal(("Node w1 is already a manager.\n", ""), (again.Output, again.Error));
        Assert.Single(_daemon.Control.Changes);
        Assert.Contains("no node 'w9'", await _daemon.FailAsync("node", "promote", "w9"), StringComparison.Ordinal);
        await _daemon.OkAsync("node", "demote", "w1");
        Assert.Equal(promoted.Error, (await _daemon.RunAsync("node", "update", "--role", "manager", "w1")).Error);
        Assert.Equal(NodeRole.Manager, Assert.IsType<UpdateNodeRequest>(_daemon.Control.Changes[^1]).Spec.Role);
    }

    [Fact]
    public async Task Rotates_a_join_token()
    {
        Assert.Equal("NEW-TOKEN\n", await _daemon.OkAsync("node", "join-token", "--rotate", "-q", "worker"));
        Assert.Equal(NodeRole.Worker, Assert.IsType<RotateJoinTokenRequest>(Assert.Single(_daemon.Control.Changes)).Role);
    }

    [Fact]
    public async Task Lists_the_tasks_of_a_node()
    {
        Assert.Equal("web.1 w1\n", await _daemon.OkAsync("node", "ps", "--format", "{{.Name}} {{.Node}}", "w1"));
        Assert.Equal(
            $"{Records.ServiceId}.1 {Records.W1}\n", await _daemon.OkAsync("node", "ps", "--no-resolve", "--format", "{{.Name}} {{.Node}}", "w1"));
        Assert.Equal($"{_daemon.Control.Tasks[0].Id}\n", await _daemon.OkAsync("node", "ps", "--quiet", "--no-trunc", "w1"));
        Assert.Equal("", await _daemon.OkAsync("node", "ps", "-q", "--filter", "name=db", "w1"));
    }

    [Fact]
    public async Task Says_what_this_machine_is()
    {
        Assert.Equal("active 9.9\n", await _daemon.OkAsync("info", "--format", "{{.LocalNodeState}} {{.ServerVersion}}"));
    }

    [Fact]
    public async Task Goes_on_alone_only_without_other_settings()
    {
        Assert.Contains("only manager", await _daemon.OkAsync("node", "init", "--force-new-cluster"), StringComparison.Ordinal);
        Assert.True(_daemon.Node.Initialised!.ForceNewCluster);
        Assert.Contains(
            "--advertise-addr cannot be combined with",
            await _daemon.FailAsync("node", "init", "--force-new-cluster", "--advertise-addr", "192.0.2.1"),
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task Keeps_contexts_and_uses_one()
    {
        string identity = Path.Combine(_directory, "alice.pem");
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using X509Certificate2 certificate = new CertificateRequest("CN=alice", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddYears(100));
        await IdentityBundle.Create(["192.0.2.1:2377"], certificate.RawData, key, certificate.RawData).WriteAsync(identity);

        Assert.Equal("default\n", await ContextAsync("use", "default"));
        Assert.Equal("lab\n", await ContextAsync("create", "lab", "--identity", identity));
        Assert.Contains("exists", await ContextAsync("create", "lab", "--identity", identity), StringComparison.Ordinal);
        Assert.Equal("edge\n", await ContextAsync("create", "edge", "--identity", identity, "--host", "192.0.2.7,[2001:db8::1]:99"));
        Assert.Equal("edge\n", await ContextAsync("use", "edge"));
        Assert.Equal("default false\nedge true\nlab false\n", await ContextAsync("ls", "--format", "{{.Name}} {{.Current}}"));
        Assert.Contains("192.0.2.7:2377,[2001:db8::1]:99", await ContextAsync("ls"), StringComparison.Ordinal);
        CliResult pruned = await CliResult.OfAsync(Environment, "image", "prune", "--force");
        Assert.Contains("works only on the local machine", pruned.Error, StringComparison.Ordinal);
        Assert.Equal("edge\n", await ContextAsync("rm", "edge"));
        Assert.Equal("default\nlab\n", await ContextAsync("ls", "-q"));
        Assert.Contains("no such context: edge", await ContextAsync("use", "edge"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("default")]
    [InlineData("../x")]
    [InlineData("-x")]
    public async Task Refuses_a_context_name_that_is_none(string name)
    {
        Assert.Contains("not a valid context name", await ContextAsync("rm", "--", name), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Refuses_a_file_that_is_no_identity()
    {
        string path = Path.Combine(_directory, "x");
        await File.WriteAllTextAsync(path, "hello");
        Assert.Contains(
            "is not an identity file from 'cluster cert issue'", await ContextAsync("create", "lab", "--identity", path), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Says_that_an_identity_is_damaged()
    {
        string path = Path.Combine(_directory, "x");
        string certificate = PemEncoding.WriteString("CERTIFICATE", "nonsense"u8);
        await File.WriteAllTextAsync(
            path, $"# managers: 192.0.2.1:2377\n{certificate}\n{PemEncoding.WriteString("PRIVATE KEY", "nonsense"u8)}\n{certificate}\n");
        CliResult result = await CliResult.OfAsync("--identity", path, "service", "ls");
        Assert.Equal(1, result.ExitCode);
        Assert.StartsWith($"cluster: the identity of {path} is damaged", result.Error, StringComparison.Ordinal);
    }

    private string? Environment(string name) => name == "XDG_CONFIG_HOME" ? Path.Combine(_directory, "config") : null;

    private async Task<string> ContextAsync(params string[] arguments)
    {
        CliResult result = await CliResult.OfAsync(Environment, ["context", .. arguments]);
        return result.ExitCode == 0 ? result.Output : result.Error;
    }
}
