using Cluster.Api.V1;
using Cluster.UnitTests.Cli.Fakes;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Cli;

/// <summary><c>secret</c> and <c>config</c>.</summary>
public sealed class FileCommandTests : IAsyncLifetime
{
    private FakeDaemon _daemon = null!;

    public async Task InitializeAsync()
    {
        _daemon = await FakeDaemon.StartAsync();
        _daemon.Control.Files.Add(Records.File(FileKind.Secret, "password"));
        _daemon.Control.Files.Add(Records.File(FileKind.Config, "site.conf", "listen 80;\n"));
    }

    public async Task DisposeAsync() => await _daemon.DisposeAsync();

    [Fact]
    public async Task Creates_a_secret_from_standard_input()
    {
        _daemon.Input = "hunter2";
        Assert.Equal($"{Records.FileId}\n", await _daemon.OkAsync("secret", "create", "-l", "a=b", "other", "-"));
        CreateFileRequest request = Assert.IsType<CreateFileRequest>(Assert.Single(_daemon.Control.Changes));
        Assert.Equal(
            (FileKind.Secret, "other", "hunter2", "b"),
            (request.Spec.Kind, request.Spec.Name, request.Spec.Content.ToStringUtf8(), request.Spec.Labels["a"]));
    }

    [Fact]
    public async Task Creates_a_config_from_a_file()
    {
        string file = Path.Combine(Path.GetDirectoryName(_daemon.Socket)!, "site.conf");
        await File.WriteAllTextAsync(file, "listen 81;\n");
        await _daemon.OkAsync("config", "create", "--template-driver", "golang", "--label", "a=b", "new.conf", file);
        CreateFileRequest request = Assert.IsType<CreateFileRequest>(Assert.Single(_daemon.Control.Changes));
        Assert.Equal(
            (FileKind.Config, "listen 81;\n", true, "b"),
            (request.Spec.Kind, request.Spec.Content.ToStringUtf8(), request.Spec.Template, request.Spec.Labels["a"]));
    }

    [Fact]
    public async Task Gives_a_secret_another_content_and_labels()
    {
        _daemon.Input = "hunter3";
        Assert.Equal("password\n", await _daemon.OkAsync("secret", "update", "--label-add", "a=b", "password", "-"));
        UpdateFileRequest request = Assert.IsType<UpdateFileRequest>(Assert.Single(_daemon.Control.Changes));
        Assert.Equal(
            (FileKind.Secret, Records.FileId, "hunter3", "b"), (request.Kind, request.FileId, request.Content.ToStringUtf8(), request.Labels["a"]));
        Assert.Null(request.Refresh);
    }

    [Fact]
    public async Task Changes_labels_alone_and_contents_of_running_containers()
    {
        await _daemon.OkAsync("config", "update", "--label-add", "a=b", "site.conf");
        Assert.False(Assert.IsType<UpdateFileRequest>(Assert.Single(_daemon.Control.Changes)).HasContent);
        _daemon.Input = "listen 81;";
        await _daemon.OkAsync("config", "update", "--refresh", "live", "--signal", "HUP", "site.conf", "-");
        Assert.Equal("HUP", Assert.IsType<UpdateFileRequest>(_daemon.Control.Changes[^1]).Refresh.Signal);
    }

    [Theory]
    [InlineData("nothing to update", "secret", "update", "password")]
    [InlineData("--refresh now: give rolling or live", "secret", "update", "--refresh", "now", "password", "-")]
    [InlineData("--signal requires --refresh live", "secret", "update", "--signal", "HUP", "password", "-")]
    [InlineData("unknown signal 'HUPP'", "secret", "update", "--refresh", "live", "--signal", "HUPP", "password", "-")]
    [InlineData("secret password has no label 'x'", "secret", "update", "--label-rm", "x", "password")]
    [InlineData("no such file '/nope'", "secret", "create", "x", "/nope")]
    [InlineData("secret x is empty", "secret", "create", "x", "-")]
    [InlineData("/dev/zero exceeds the limit of 512000 bytes", "secret", "create", "x", "/dev/zero")]
    [InlineData("/dev/zero exceeds the limit of 1024000 bytes", "config", "create", "x", "/dev/zero")]
    [InlineData("config name '-x' is not allowed", "config", "create", "--", "-x", "-")]
    [InlineData("--driver is not implemented", "secret", "create", "--driver", "vault", "x")]
    [InlineData("unknown --template-driver jinja: the only allowed value is golang", "config", "create", "--template-driver", "jinja", "x", "-")]
    [InlineData("no such file: gone", "secret", "rm", "gone")]
    [InlineData("no such file: site.conf", "secret", "inspect", "site.conf")]
    public async Task Refuses_what_makes_no_sense_and_what_is_not_built(string reason, params string[] arguments)
    {
        Assert.Contains(reason, await _daemon.FailAsync(arguments), StringComparison.Ordinal);
        Assert.Empty(_daemon.Control.Changes);
    }

    [Fact]
    public async Task Lists_each_kind_by_itself()
    {
        Assert.Equal(
            """
            ID                          NAME       CREATED         UPDATED
            00000000000000000000000f1   password   5 minutes ago   5 minutes ago

            """,
            await _daemon.OkAsync("secret", "ls"));
        Assert.Equal("site.conf\n", await _daemon.OkAsync("config", "ls", "--format", "{{.Name}}"));
        Assert.Equal("password\n", await _daemon.OkAsync("secret", "ls", "--format", "{{.Name}}", "--filter", "name=pass"));
        Assert.Equal($"{Records.FileId}\n", await _daemon.OkAsync("secret", "ls", "--quiet"));
        Assert.Equal("", await _daemon.OkAsync("config", "ls", "-q", "-f", "name=other"));
    }

    [Fact]
    public async Task Shows_a_configs_content_and_no_secrets()
    {
        Assert.Equal("bGlzdGVuIDgwOwo=\n", await _daemon.OkAsync("config", "inspect", "-f", "{{.Spec.Data}}", "site.conf"));
        Assert.Contains("Data:\tlisten 80;\n", await _daemon.OkAsync("config", "inspect", "--pretty", "site.conf"), StringComparison.Ordinal);
        Assert.Equal("password\n", await _daemon.OkAsync("secret", "inspect", "-f", "{{.Spec.Name}}", "password"));
        Assert.DoesNotContain("Data", await _daemon.OkAsync("secret", "inspect", "--pretty", "password"), StringComparison.Ordinal);
        Assert.DoesNotContain("Data", await _daemon.OkAsync("secret", "inspect", "password"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Removes_several()
    {
        Assert.Equal("password\n", await _daemon.OkAsync("secret", "rm", "password"));
        RemoveFileRequest request = Assert.IsType<RemoveFileRequest>(Assert.Single(_daemon.Control.Changes));
        Assert.Equal((FileKind.Secret, Records.FileId), (request.Kind, request.FileId));
    }
}
