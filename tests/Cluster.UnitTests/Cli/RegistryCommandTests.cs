using Cluster.Api.V1;
using Cluster.UnitTests.Cli.Fakes;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Cli;

public sealed class RegistryCommandTests : IAsyncLifetime
{
    private FakeDaemon _daemon = null!;

    public async Task InitializeAsync() => _daemon = await FakeDaemon.StartAsync();

    public async Task DisposeAsync() => await _daemon.DisposeAsync();

    [Fact]
    public async Task Sends_a_login_with_the_password_that_was_typed_or_all_of_standard_input()
    {
        _daemon.Secret = "typed\n";
        Assert.Equal("docker.io\n", await _daemon.OkAsync("registry", "login", "-u", "alice"));
        _daemon.Input = "{\n  \"key\": 1\n}\n";
        await _daemon.OkAsync("registry", "login", "--username", "_json_key", "--password-stdin", "--no-check", "https://registry.example.org/v2/");
        SetRegistryRequest[] requests = [.. _daemon.Control.Changes.Cast<SetRegistryRequest>()];
        Assert.Equal(
            [("docker.io", "alice", "typed", false), ("registry.example.org", "_json_key", "{\n  \"key\": 1\n}", true)],
            requests.Select(request => (request.Registry.Name, request.Registry.User, request.Registry.Password, request.Unchecked)));
    }

    [Theory]
    [InlineData("--username is missing", "registry", "login", "registry.example.org")]
    [InlineData("'example' is not the address of a registry", "registry", "login", "-u", "alice", "example")]
    [InlineData("the password of alice has 1 to 16384 characters", "registry", "login", "-u", "alice", "--password-stdin")]
    [InlineData("no PEM certificate", "registry", "login", "--ca-cert", "/etc/hostname", "registry.example.org")]
    [InlineData(
        "'/dev/null' is empty", "registry", "login", "--ca-cert", "/dev/null", "-u", "alice", "registry.example.org")]
    [InlineData("cannot be combined with --username", "registry", "login", "--identity-token", "-u", "alice", "registry.example.org")]
    [InlineData("cannot be combined with --username", "registry", "login", "--credential-helper", "gcr", "-u", "alice", "r.example.org")]
    [InlineData("give the NAME of a program", "registry", "login", "--credential-helper", "/opt/helper", "r.example.org")]
    [InlineData("leave out 'docker-credential-'", "registry", "login", "--credential-helper", "docker-credential-gcr", "r.example.org")]
    [InlineData("'web:1' is not a repository path", "registry", "login", "-u", "alice", "r.example.org/web:1")]
    [InlineData("only a login can be limited to r.example.org/shop", "registry", "login", "--insecure", "r.example.org/shop")]
    [InlineData("until all managers run this version", "registry", "login", "-u", "alice", "r.example.org/shop")]
    [InlineData("until all managers run this version", "registry", "logout", "r.example.org/shop")]
    [InlineData("use 'cluster registry login'", "login", "registry.example.org")]
    [InlineData("use 'cluster registry login'", "login", "-u", "alice", "registry.example.org")]
    [InlineData("use 'cluster registry logout'", "logout", "registry.example.org")]
    public async Task Refuses_what_is_no_login(string reason, params string[] arguments)
    {
        Assert.Contains(reason, await _daemon.FailAsync(arguments), StringComparison.Ordinal);
        Assert.Empty(_daemon.Control.Changes);
    }

    [Fact]
    public async Task Sends_and_lists_an_insecure_registry_with_an_identity_token()
    {
        _daemon.Input = "t\n";
        await _daemon.OkAsync("registry", "login", "--insecure", "--identity-token", "--password-stdin", "near:5000");
        Registry sent = Assert.IsType<SetRegistryRequest>(Assert.Single(_daemon.Control.Changes)).Registry;
        Assert.Equal(new Registry { Name = "near:5000", User = "<token>", Password = "t", Insecure = true }, sent);
        _daemon.Control.Registries.Add(sent);
        Assert.Matches("INSECURE\nnear:5000 .* true\n", await _daemon.OkAsync("registry", "ls"));
    }

    [Fact]
    public async Task Sends_paths_and_credential_helpers()
    {
        _daemon.Control.Cluster.FeatureLevel = 3;
        Assert.Equal("r.example.org/shop\n", await _daemon.OkAsync("registry", "login", "--credential-helper", "gcr", "r.example.org/shop/"));
        await _daemon.OkAsync("registry", "login", "--mirror", "https://near:5000/v2/hub", "docker.io");
        SetRegistryRequest[] sent = [.. _daemon.Control.Changes.Cast<SetRegistryRequest>()];
        Assert.Equal(
            ("r.example.org", "shop", "gcr", false), (sent[0].Registry.Name, sent[0].Repository, sent[0].CredentialHelper, sent[0].Unchecked));
        Assert.Equal("near:5000/hub", Assert.Single(sent[1].Registry.Mirrors));
    }

    [Fact]
    public async Task Lists_each_login_with_the_longest_path_first()
    {
        RegistryLogin[] logins =
        [
            new() { Repository = "shop", CredentialHelper = "gcr" },
            new() { Repository = "blog/web", User = "job", Service = "b" },
            new() { Repository = "blog/web", User = "job", Service = "a" },
        ];
        _daemon.Control.Registries.Add(new Registry { Name = "r.test", User = "alice", Logins = { logins } });
        Assert.Equal(
            "r.test/blog/web|job||a\nr.test/blog/web|job||b\nr.test/shop||gcr|\nr.test|alice||\n",
            await _daemon.OkAsync("registry", "ls", "--format", "{{.Name}}|{{.User}}|{{.CredentialHelper}}|{{.Service}}"));
        Assert.Matches("MIRRORS +CREDENTIAL HELPER +SERVICE\n", await _daemon.OkAsync("registry", "ls"));
        Assert.Equal("r.test/blog/web\nr.test/shop\nr.test\n", await _daemon.OkAsync("registry", "ls", "-q"));
    }

    [Fact]
    public async Task Lists_and_forgets_registries()
    {
        _daemon.Control.Registries.Add(new Registry { Name = "docker.io", User = "alice", Mirrors = { "near:5000" } });
        const string table = "REGISTRY    USER      CERTIFICATES   MIRRORS\ndocker.io   alice     0              near:5000\n";
        Assert.Equal(table, await _daemon.OkAsync("registry", "ls"));
        Assert.Equal("docker.io\n", await _daemon.OkAsync("registry", "ls", "-q"));
        await _daemon.OkAsync("registry", "logout", "docker.io");
        Assert.Equal("docker.io", Assert.IsType<RemoveRegistryRequest>(Assert.Single(_daemon.Control.Changes)).Name);
    }
}
