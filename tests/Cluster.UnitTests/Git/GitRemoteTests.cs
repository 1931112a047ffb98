using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Cluster.Manager.Git;
using Cluster.Model.Git;
using Cluster.Testing.Connections;
using Xunit;

namespace Cluster.UnitTests.Git;

/// <summary>Runs the real <c>git</c> against servers on loopback ports.</summary>
public sealed class GitRemoteTests : IDisposable
{
    private readonly DirectoryInfo _work = Directory.CreateTempSubdirectory("git-remote");

    private string Checkout => Path.Combine(_work.FullName, "sync", "checkout");

    private string Keys => Path.Combine(_work.FullName, "keys");

    public void Dispose() => _work.Delete(recursive: true);

    [Fact]
    public async Task Checks_out_the_newest_commit_also_after_a_force_push()
    {
        await using LocalGitServer server = new();
        string first = await server.CommitAsync("echo one >file; echo true >run; chmod +x run; ln -s file link");
        string second = await server.CommitAsync("echo two >file");
        await server.RunAsync($"git branch x/refs/heads/main {first}");
        GitSource source = SourceOf(server.Url) with { Branch = "main" };
        Assert.Equal(second, await SyncAsync(source));
        Assert.Equal(
            ["file", "link", "run"],
            Directory.GetFileSystemEntries(Checkout).Select(Path.GetFileName).Order()
        );
        Assert.Equal("two\n", await File.ReadAllTextAsync(Path.Combine(Checkout, "file")));
        Assert.Equal("file", new FileInfo(Path.Combine(Checkout, "link")).LinkTarget);
        Assert.True(File.GetUnixFileMode(Path.Combine(Checkout, "run")).HasFlag(UnixFileMode.UserExecute));

        await server.RunAsync($"git reset -q --hard {first}");
        Assert.Equal(first, await SyncAsync(source with { Branch = "" }));
        Assert.Equal("one\n", await File.ReadAllTextAsync(Path.Combine(Checkout, "file")));
        GitException gone = await Assert.ThrowsAsync<GitException>(() => SyncAsync(source with { Branch = "deleted" }));
        Assert.EndsWith("has no branch deleted", gone.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Checks_out_nothing_if_the_branch_has_moved_since_the_poll()
    {
        await using LocalGitServer server = new();
        string polled = await server.CommitAsync("echo one >file");
        await server.CommitAsync("echo two >file");
        GitSource source = SourceOf(server.Url);
        using GitCredentials credentials = GitCredentials.Write(Keys, source, "");
        Assert.Null(
            await RemoteOf(source, credentials, new GitLimits()).CheckOutAsync(polled, "", CancellationToken.None)
        );
        Assert.Empty(Directory.GetFileSystemEntries(Checkout));
    }

    [Fact]
    public async Task Follows_annotated_lightweight_moved_and_deleted_tags()
    {
        await using LocalGitServer server = new();
        string first = await server.CommitAsync("echo one >file");
        string second = await server.CommitAsync("echo two >file");
        string third = await server.CommitAsync("echo three >file");
        await server.RunAsync(
            $"git tag v1.9 {first}; git tag -a -m release v1.10 {second}; git tag v2.0-rc1; git branch v3.0"
        );
        GitSource source = SourceOf(server.Url) with { Branch = "v*" };
        Assert.Equal(new GitHead(second) { Tag = "v1.10" }, await PollAsync(source));
        Assert.Equal(second, await SyncAsync(source));
        Assert.Equal("two\n", await File.ReadAllTextAsync(Path.Combine(Checkout, "file")));

        await server.RunAsync("git tag -f -a -m moved v1.10");
        Assert.Equal(third, await SyncAsync(source));
        await server.RunAsync("git tag -d v1.10");
        Assert.Equal(first, await SyncAsync(source));
        Assert.Equal(third, await SyncAsync(source with { Branch = "refs/tags/v2.0-rc1" }));
        Assert.Equal(third, await SyncAsync(source with { Branch = "refs/heads/v3.0" }));
        GitException tag = await Assert.ThrowsAsync<GitException>(() => SyncAsync(source with { Branch = "v1.9" }));
        Assert.EndsWith("give --branch refs/tags/v1.9", tag.Message, StringComparison.Ordinal);
        await server.RunAsync("git tag -d v1.9");
        GitException gone = await Assert.ThrowsAsync<GitException>(() => SyncAsync(source));
        Assert.EndsWith("has no tag with a version that matches v*", gone.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Polls_without_receiving_the_references_of_pull_requests()
    {
        await using LocalGitServer server = new();
        string first = await server.CommitAsync("echo one >file");
        await server.RunAsync("git tag v1; git update-ref refs/pull/1/head HEAD");
        GitSource source = SourceOf(server.Url);
        GitHead recent = await PollAsync(source);
        Assert.Contains("refs/pull/", server.TakeSent(), StringComparison.Ordinal);

        Assert.Equal(first, (await PollAsync(source, recent)).Commit);
        Assert.Equal(first, (await PollAsync(source with { Branch = "main" })).Commit);
        Assert.Equal(first, (await PollAsync(source with { Branch = "v*" })).Commit);

        Assert.DoesNotContain("refs/pull/", server.TakeSent(), StringComparison.Ordinal);
        await server.RunAsync("git branch -m trunk");
        string second = await server.CommitAsync("echo two >file");
        Assert.Equal(new GitHead(second) { DefaultBranch = "refs/heads/trunk" }, await PollAsync(source, recent));
    }

    [Fact]
    public async Task Checks_out_placeholders_that_the_deployment_recognizes()
    {
        await using LocalGitServer server = new();
        await server.CommitAsync(
            """
            git init -q lib; git -C lib commit -q --allow-empty -m lib
            echo '*.psd filter=lfs diff=lfs merge=lfs -text' >.gitattributes
            echo 'version https://git-lfs.github.com/spec/v1' >logo.psd
            echo small >plain.psd
            """
        );

        await SyncAsync(SourceOf(server.Url));

        Cluster.Cli.Git.MissingContent missing = new(Checkout);
        Assert.Equal(
            ["submodules are not supported, and lib is one", "Git LFS is not supported, and logo.psd is stored in it"],
            Directory
                .GetFileSystemEntries(Checkout)
                .Order(StringComparer.Ordinal)
                .Select(missing.Explain)
                .OfType<string>()
        );
    }

    [Theory]
    [InlineData("head -c 2M /dev/urandom >download", "too large")]
    [InlineData("head -c 900K /dev/zero | tee a >b", "too large")]
    [InlineData("seq 11 | xargs touch", "too large")]
    public async Task Refuses_a_commit_before_it_writes_any_file(string script, string reason)
    {
        await using LocalGitServer server = new();
        await server.CommitAsync(script);
        GitLimits limits = new() { MaxBytes = 1 << 20, MaxFiles = 10 };
        GitException error = await Assert.ThrowsAsync<GitException>(() => SyncAsync(SourceOf(server.Url), limits));
        Assert.Contains(reason, error.Message, StringComparison.Ordinal);
        Assert.False(error.MayBeTransient);
        Assert.Empty(Directory.GetFileSystemEntries(Checkout));
    }

    [Fact]
    public async Task Gives_up_on_a_server_that_never_responds()
    {
        using TcpListener silent = new(IPAddress.Loopback, 0);
        silent.Start();
        GitLimits limits = new() { PollTimeout = TimeSpan.FromSeconds(1) };
        GitException error = await Assert.ThrowsAsync<GitException>(() =>
            SyncAsync(SourceOf($"git://{silent.LocalEndpoint}/app"), limits)
        );
        Assert.EndsWith("git did not finish within 1s", error.Message, StringComparison.Ordinal);
        Assert.True(error.MayBeTransient);
    }

    [Fact]
    public async Task Sends_the_token_only_to_a_verified_server_and_leaves_no_file()
    {
        string commit = new('a', 40);
        string authorization = Convert.ToBase64String(Encoding.ASCII.GetBytes("deploy:hunter2"));
        using X509Certificate2 certificate = CreateCertificate();
        using HttpsServer server = new(new IPEndPoint(IPAddress.Loopback, 0), certificate, (head, _) =>
            head.Contains(authorization, StringComparison.Ordinal) ? (200, $"{commit}\trefs/heads/main\n") : (401, "")
        );
        GitSource source = SourceOf($"https://127.0.0.1:{server.Port}/app") with { Branch = "main", Secret = "token" };
        GitSource trusting = source with { CaCertificates = certificate.ExportCertificatePem() };

        Assert.Equal(commit, await FindHeadAsync(trusting, "deploy:hunter2\n"));
        Assert.Equal(
            commit,
            await FindHeadAsync(trusting with { Url = $"https://deploy@127.0.0.1:{server.Port}/app" }, "hunter2")
        );
        Assert.Equal(
            commit,
            await FindHeadAsync(trusting with { Url = $"https://team@127.0.0.1:{server.Port}/app" }, "deploy:hunter2")
        );
        await Assert.ThrowsAsync<GitException>(() => FindHeadAsync(source, "deploy:hunter2"));
        GitException refused = await Assert.ThrowsAsync<GitException>(() => FindHeadAsync(trusting, "wrong-token"));
        Assert.Contains("Authentication failed", refused.Message, StringComparison.Ordinal);
        Assert.False(Directory.Exists(Keys));
    }

    private static GitSource SourceOf(string url) => new() { Url = url, Files = ["compose.yml"] };

    private static X509Certificate2 CreateCertificate()
    {
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        CertificateRequest request = new("CN=git", key, HashAlgorithmName.SHA256);
        SubjectAlternativeNameBuilder names = new();
        names.AddIpAddress(IPAddress.Loopback);
        request.CertificateExtensions.Add(names.Build());
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, true));
        DateTimeOffset now = TimeProvider.System.GetUtcNow();
        return request.CreateSelfSigned(now.AddDays(-1), now.AddDays(1));
    }

    private GitRemote RemoteOf(GitSource source, GitCredentials credentials, GitLimits limits)
    {
        string directory = Path.GetDirectoryName(Checkout)!;
        GitSyncRunner.ResetDirectory(directory);
        return new GitRemote(source, credentials, directory, limits, TimeProvider.System);
    }

    private async Task<string> FindHeadAsync(GitSource source, string secret) =>
        (await PollAsync(source, secret: secret)).Commit;

    private async Task<GitHead> PollAsync(GitSource source, GitHead? recent = null, string secret = "")
    {
        using GitCredentials credentials = GitCredentials.Write(Keys, source, secret);
        return await RemoteOf(source, credentials, new GitLimits()).FindHeadAsync(recent, CancellationToken.None);
    }

    private async Task<string> SyncAsync(GitSource source, GitLimits? limits = null)
    {
        using GitCredentials credentials = GitCredentials.Write(Keys, source, "");
        GitRemote remote = RemoteOf(source, credentials, limits ?? new GitLimits());
        GitHead head = await remote.FindHeadAsync(recent: null, CancellationToken.None);
        Assert.Equal("A change", await remote.CheckOutAsync(head.Commit, head.Tag, CancellationToken.None));
        return head.Commit;
    }
}
