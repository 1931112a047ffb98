using System.Formats.Tar;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using Cluster.Agent.Runtime;
using Cluster.Cli.Build;
using Cluster.UnitTests.Cli.Fakes;
using Cluster.UnitTests.Manager;
using Xunit;
using UserRole = Cluster.Api.V1.UserRole;

namespace Cluster.UnitTests.Build;

/// <summary><c>image build</c> and <c>image load</c> through a context, against a manager's real server.</summary>
public sealed class RemoteBuildTests : IAsyncLifetime
{
    private const int MiB = 1 << 20;

    /// <summary>Allows for the TLS handshake, the offers and a page of the listing.</summary>
    private const int OverheadBytes = 50_000;

    private readonly FakeBuildHost _host = new();
    private RunningManager _manager = null!;
    private CountingRelay _relay = null!;
    private RemoteClient _client = null!;

    public async Task InitializeAsync()
    {
        _manager = await RunningManager.StartAsync(imageServices: _host.Services);
        _relay = new CountingRelay(_manager.Address.Port);
        _client = await RemoteClient.CreateAsync(_manager, UserRole.Operator, _relay.Address);
    }

    public async Task DisposeAsync()
    {
        _client.Dispose();
        await _relay.DisposeAsync();
        await _manager.DisposeAsync();
        await _host.DisposeAsync();
    }

    [Fact]
    public async Task The_manager_gets_the_same_files_as_from_a_local_build()
    {
        File.SetUnixFileMode(_client.Write("bin/run", "#!/bin/sh"), (UnixFileMode)0b100_111_101_000);
        _client.Write("empty", "");
        _client.Write("größe/日本語 😀.txt", "text");
        _client.Write("ends with a space ", "text");
        _client.Write($"{new string('d', 200)}/{new string('f', 200)}", "text");
        _client.Write("large", RemoteClient.RandomBytes(20 * MiB));
        _client.Write("zeros", new byte[3 * MiB]);
        _client.Write("../outside", "private");
        Directory.CreateDirectory(_client.PathOf("nothing/inside"));
        File.CreateSymbolicLink(_client.PathOf("link"), "../outside");
        File.CreateSymbolicLink(_client.PathOf("parent"), _client.PathOf(".."));
        File.CreateSymbolicLink(_client.PathOf("broken"), new string('é', 150));
        using Socket socket = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        socket.Bind(new UnixDomainSocketEndPoint(_client.PathOf("socket")));

        CliResult result = await BuildAndCompareAsync();

        Assert.Equal($"Step 1/1 : FROM scratch\nBuilt {FakeBuildHost.Digest}\n", result.Output);
        Assert.Equal(-1, _host.Archives.Last().AsSpan().IndexOf("private"u8));
    }

    [Fact]
    public async Task Sends_only_what_has_changed()
    {
        for (int i = 0; i < 1000; i++)
        {
            _client.Write($"src/{i % 10}/{i}.js", RemoteClient.RandomBytes(2000, seed: i));
        }

        byte[] large = RemoteClient.RandomBytes(10 * MiB, seed: -5000);
        _client.Write("large", large);
        await BuildAndCompareAsync();
        Assert.InRange(_relay.TakeSentBytes(), 12_000_000, 14_000_000);

        _client.Write("src/5/5.js", "changed");
        CliResult changed = await BuildAndCompareAsync();
        Assert.InRange(_relay.TakeSentBytes(), 1, OverheadBytes);
        Assert.StartsWith($"Scanned 1,002 files in {_client.Project}\nSent ", changed.Error, StringComparison.Ordinal);
        Assert.EndsWith(": 1 new or changed of 1,002 files (12.5MB)\n", changed.Error, StringComparison.Ordinal);

        File.Move(_client.PathOf("large"), _client.PathOf("renamed"));
        File.Delete(_client.PathOf("src/0/0.js"));
        await BuildAndCompareAsync();
        Assert.InRange(_relay.TakeSentBytes(), 1, OverheadBytes);

        _client.Write("renamed", [.. "inserted"u8, .. large]);
        await BuildAndCompareAsync();
        Assert.InRange(_relay.TakeSentBytes(), 1, MiB + OverheadBytes);

        // A fresh checkout has new times, so its listing travels, but no content.
        foreach (string path in Directory.GetFiles(_client.Project, "*", SearchOption.AllDirectories))
        {
            File.SetLastWriteTimeUtc(path, DateTime.UnixEpoch.AddYears(40));
        }

        await BuildAndCompareAsync();
        Assert.InRange(_relay.TakeSentBytes(), 1, 150_000);
    }

    [Fact]
    public async Task Notices_a_change_that_keeps_the_size_and_the_time()
    {
        string path = _client.Write("version", "1");
        DateTime modifiedAt = File.GetLastWriteTimeUtc(path);
        await BuildAndCompareAsync();

        _client.Write("version", "2");
        File.SetLastWriteTimeUtc(path, modifiedAt);

        Assert.Contains("1 new or changed", (await BuildAndCompareAsync()).Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Sends_no_name_from_an_ignored_directory()
    {
        _client.Write(".dockerignore", "node_modules\nbuild\ndocs\n!docs/*.md");
        _client.Write("node_modules/left-pad/index.js", "text");
        _client.Write("build/Dockerfile", "FROM scratch");
        _client.Write("build/output", "text");
        _client.Write("docs/index.md", "text");
        _client.Write("docs/logo.png", "text");

        await _client.BuildAsync("-f", _client.PathOf("build/Dockerfile"));

        Assert.Equal(
            [".dockerignore", "Dockerfile", "build", "build/Dockerfile", "docs", "docs/index.md"],
            EntriesOf(_host.Archives.Single()).Select(static entry => entry.Split('|')[0])
        );
    }

    [Fact]
    public async Task Names_the_file_that_an_archive_cannot_hold()
    {
        _client.Write("two\nlines", "text");

        CliResult result = await _client.RunAsync(["image", "build", _client.Project]);

        Assert.Contains("two lines contains a line break", result.Error, StringComparison.Ordinal);
        Assert.Empty(_host.Archives);
    }

    [Fact]
    public async Task Sends_named_contexts_and_keeps_secrets_out_of_the_cache()
    {
        string shared = Path.GetDirectoryName(_client.Write("../shared/file", "shared text"))!;
        string token = _client.Write("../token", "top secret");
        byte[]? secret = null;
        _host.StepAsync = async (build, ct) => secret = await build.ReadSecretAsync("token", ct);

        await _client.BuildAsync("--build-context", $"shared={shared}", "--secret", $"id=token,src={token}");

        Assert.Contains("shared text", Encoding.UTF8.GetString(_host.Archives.Last()), StringComparison.Ordinal);
        Assert.Equal("top secret"u8.ToArray(), secret);
        Assert.DoesNotContain("top secret", CachedFiles().Select(File.ReadAllText));
    }

    [Fact]
    public async Task Builds_on_the_newest_base_image_of_all_managers()
    {
        _host.Newest = new() { Reference = $"base:1@{ListedImages.DigestOf('2')}" };
        string? chosen = null;
        _host.StepAsync = async (build, ct) => chosen = await build.ChooseImageAsync("base:1", ct);

        await _client.BuildAsync();

        Assert.Equal(_host.Newest.Reference, chosen);
    }

    [Fact]
    public async Task Prints_only_the_digest_when_quiet() =>
        Assert.Equal(new CliResult(0, FakeBuildHost.Digest + "\n", ""), await _client.BuildAsync("--quiet"));

    [Fact]
    public async Task Sends_again_what_is_damaged_in_the_cache()
    {
        _client.Write("file", "text");
        await BuildAndCompareAsync();
        foreach (string path in CachedFiles())
        {
            await File.WriteAllBytesAsync(path, new byte[new FileInfo(path).Length]);
        }

        Assert.Contains("2 new or changed", (await BuildAndCompareAsync()).Error, StringComparison.Ordinal);
        Assert.Contains("0 new or changed", (await BuildAndCompareAsync()).Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Concurrent_builds_stay_within_the_limits_of_the_server()
    {
        _client.Write("large", RemoteClient.RandomBytes(4 * MiB));

        await Task.WhenAll(Enumerable.Range(0, 8).Select(_ => Task.Run(() => _client.BuildAsync())));

        List<string> expected = await LocalEntriesAsync();
        Assert.Equal(8, _host.Archives.Count);
        Assert.All(_host.Archives, archive => Assert.Equal(expected, EntriesOf(archive)));
    }

    [Fact]
    public async Task Resumes_after_the_connection_was_cut()
    {
        _client.Write("large", RemoteClient.RandomBytes(24 * MiB));
        _relay.CutOnceAt(16 * MiB);

        CliResult result = await BuildAndCompareAsync();

        Assert.Contains("warning: lost the connection to manager", result.Error, StringComparison.Ordinal);
        Assert.InRange(_relay.TakeSentBytes(), 24 * MiB, 28 * MiB);
    }

    [Fact]
    public async Task Does_not_repeat_a_build_that_has_failed_on_the_manager()
    {
        _host.StepAsync = static (_, _) => throw new RuntimeException("the registry is down", IsTemporary: true);

        CliResult result = await _client.RunAsync(["image", "build", "-q", _client.Project]);

        Assert.Equal(new CliResult(1, "", "cluster: the registry is down\n"), result);
        Assert.Single(_host.Archives);
    }

    [Fact]
    public async Task An_interrupt_cancels_the_build_on_the_manager()
    {
        using CancellationTokenSource interrupt = new();
        TaskCompletionSource cancelled = new(TaskCreationOptions.RunContinuationsAsynchronously);
        _host.StepAsync = async (_, ct) =>
        {
            await using CancellationTokenRegistration registration = ct.Register(cancelled.SetResult);
            await interrupt.CancelAsync();
            await cancelled.Task;
        };

        CliResult result = await _client.RunAsync(["image", "build", _client.Project], interrupt.Token);

        Assert.Equal(130, result.ExitCode);
        await cancelled.Task.WaitAsync(TimeSpan.FromMinutes(2));
    }

    [Fact]
    public async Task Refuses_a_reader_before_any_file_is_sent()
    {
        using RemoteClient reader = await RemoteClient.CreateAsync(_manager, UserRole.Reader, _relay.Address);

        CliResult built = await reader.RunAsync(["image", "build", reader.Project]);
        CliResult loaded = await reader.RunAsync(["image", "load", "-i", reader.PathOf("Dockerfile")]);

        Assert.All([built, loaded], result =>
            Assert.Contains("read-only access", result.Error, StringComparison.Ordinal)
        );
        Assert.False(Directory.Exists(_host.CacheDirectory));
    }

    [Theory]
    [InlineData("build", ".")]
    [InlineData("load")]
    [InlineData("ls")]
    public async Task Says_that_a_manager_is_of_an_earlier_release(params string[] command)
    {
        await using RunningManager old = await RunningManager.StartAsync();
        using RemoteClient client = await RemoteClient.CreateAsync(old, UserRole.Operator, old.Address.ToString());

        CliResult result = await client.RunAsync(["image", .. command]);

        Assert.Equal(1, result.ExitCode);
        Assert.Contains($"manager {old.Address} runs an earlier release", result.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Loads_an_archive_without_the_layers_of_an_earlier_one()
    {
        byte[] loaded = [];
        _host.Machine.Images.Loader = async archive =>
        {
            using MemoryStream content = new();
            await archive.CopyToAsync(content);
            loaded = content.ToArray();
            return ["lab/web:1"];
        };
        byte[] layer = RemoteClient.RandomBytes(12 * MiB);
        await _client.OkAsync("image", "load", "-i", _client.Write("1.tar", layer));
        _relay.TakeSentBytes();

        byte[] second = [.. RemoteClient.RandomBytes(1536, seed: 2), .. layer];
        CliResult result = await _client.OkAsync("image", "load", "-i", _client.Write("2.tar", second));

        Assert.Equal("Loaded image: lab/web:1\n", result.Output);
        Assert.Equal(SHA256.HashData(second), SHA256.HashData(loaded));
        Assert.InRange(_relay.TakeSentBytes(), 1, MiB + OverheadBytes);
    }

    [Fact]
    public async Task Stops_sending_an_archive_that_is_refused()
    {
        _host.Machine.Images.Loader = static async archive =>
        {
            await archive.ReadExactlyAsync(new byte[512]);
            throw new RuntimeException("not an image archive", IsTemporary: false);
        };
        string path = _client.Write("image.tar", RemoteClient.RandomBytes(40 * MiB));

        CliResult result = await _client.RunAsync(["image", "load", "-q", "-i", path]);

        Assert.Equal(new CliResult(1, "", "cluster: not an image archive\n"), result);
        Assert.InRange(_relay.TakeSentBytes(), 1, 20 * MiB);
    }

    private async Task<CliResult> BuildAndCompareAsync()
    {
        CliResult result = await _client.BuildAsync();
        Assert.Equal(await LocalEntriesAsync(), EntriesOf(_host.Archives.Last()));
        return result;
    }

    private async Task<List<string>> LocalEntriesAsync()
    {
        using MemoryStream archive = new();
        await new BuildContext(_client.Project, "Dockerfile").WriteAsync(archive, CancellationToken.None);
        return EntriesOf(archive.ToArray());
    }

    /// <summary>Describes each entry with everything that a layer takes from it.</summary>
    private static List<string> EntriesOf(byte[] archive)
    {
        using TarReader reader = new(new MemoryStream(archive));
        List<string> entries = [];
        while (reader.GetNextEntry() is { } entry)
        {
            string content = Convert.ToHexString(SHA256.HashData(entry.DataStream ?? Stream.Null));
            entries.Add(
                $"{entry.Name.TrimEnd('/')}|{entry.EntryType}|{entry.Mode}|{entry.Uid}:{entry.Gid}|"
                    + $"{entry.ModificationTime:O}|{entry.LinkName}|{content}"
            );
        }

        return entries;
    }

    private string[] CachedFiles() => Directory.GetFiles(_host.CacheDirectory, "*", SearchOption.AllDirectories);
}
