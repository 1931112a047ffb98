using Cluster.Backups.Volumes;
using Cluster.Model.Specs;
using Cluster.Model.Volumes;
using Xunit;

namespace Cluster.UnitTests.Volumes.Backups;

/// <summary>The scripts with a stand-in for restic that logs its calls. VolumeDataTests runs them with the real one.</summary>
public sealed class BackupScriptsTests : IDisposable
{
    private readonly ScriptSandbox _sandbox = new();

    private string[] Calls => File.Exists(_sandbox.PathOf("calls")) ? File.ReadAllLines(_sandbox.PathOf("calls")) : [];

    public void Dispose() => _sandbox.Dispose();

    [Fact]
    public async Task Reads_all_files_and_expires_only_backups_of_the_same_id_and_series()
    {
        FakeRestic("");
        BackupTags tags = new(new VolumeIdentity(7, 3), 10, Labels.Empty.With("a b", "*,c"));
        _sandbox.Write("run/cluster-snapshot/db", string.Join('\n', tags.Format()));

        (await _sandbox.RunAsync(Backup(new() { Keep = ["--keep-last=1"], Tags = ["set=1"] }))).OrFail();

        string[] backup = Calls[1].Split(' ');
        Assert.Equal(["backup", "--force", "--host", "db", "--tag"], backup[..5]);
        Assert.StartsWith("series=volume,set=1,", backup[5], StringComparison.Ordinal);
        Assert.Equal(tags, BackupTags.Parse(backup[5].Split(',')));
        Assert.Equal(
            $"forget --quiet --prune --host db --tag volume-id={tags.Identity.IdText},series=volume --keep-last=1",
            Calls[2]
        );
    }

    [Fact]
    public async Task Expires_nothing_when_the_volume_has_no_id()
    {
        FakeRestic("");
        ScriptResult result = await _sandbox.RunAsync(Backup(new() { Keep = ["--keep-last=1"] }));
        result.OrFail();
        Assert.Equal(["cat", "backup"], Calls.Select(static call => call.Split(' ')[0]));
        Assert.Contains("no backup is deleted", result.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Only_one_of_several_jobs_creates_a_directory_repository()
    {
        string config = _sandbox.PathOf("repository/config");
        FakeRestic($"case $1 in cat) [ -e {config} ] ;; init) sleep 0.5; : >{config} ;; esac");

        ScriptResult[] results = await Task.WhenAll(
            Enumerable.Range(0, 4).Select(_ => _sandbox.RunAsync(Backup(new())))
        );

        Assert.All(results, static result => result.OrFail());
        Assert.Single(Calls, static call => call.StartsWith("init", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Creates_no_repository_in_a_directory_that_cannot_be_locked()
    {
        FakeRestic("[ $1 != cat ]");
        _sandbox.Fake("flock", "exit 1");

        (await _sandbox.RunAsync(Backup(new()))).AssertFailed("the directory cannot be locked");

        Assert.StartsWith("cat config", Assert.Single(Calls), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Fails_when_another_job_has_created_the_repository_too()
    {
        FakeRestic("case $1 in cat) exit 1 ;; list) echo one; echo two ;; esac");
        (await _sandbox.RunAsync(Backup(new()))).AssertFailed("two jobs have created this repository at once");
    }

    /// <summary>A watcher that survives keeps the output open. Ignoring TERM stands for a signal that it loses.</summary>
    [Fact]
    public async Task Ends_its_watcher_even_if_that_misses_TERM()
    {
        const string Script = """
            kill -KILL "$watcher"
            (trap '' TERM; : >"$tmp/ready"; exec sleep 3600) &
            watcher=$!
            until [ -e "$tmp/ready" ]; do sleep 0.01; done
            echo done
            """;
        Assert.Equal("done\n", (await _sandbox.RunAsync(Script)).OrFail());
    }

    [Fact]
    public async Task Interrupts_restic_at_the_timeout()
    {
        FakeRestic("[ $1 != backup ] || exec env --default-signal=INT sleep 600");
        ScriptResult result = await _sandbox.RunAsync(Backup(new() { Timeout = TimeSpan.FromSeconds(1) }));
        result.AssertFailed("timed out after 1 s");
    }

    [Fact]
    public async Task Gives_up_early_on_a_repository_that_never_responds()
    {
        _sandbox.Fake("sleep", "exec /bin/sleep 0.01");
        FakeRestic("exec /bin/sleep 600");
        (await _sandbox.RunAsync(Backup(new()))).AssertFailed("the repository has not responded");
    }

    [Fact]
    public async Task Removes_stale_locks_and_waits_for_the_others()
    {
        _sandbox.Fake("sleep", "[ $1 != 1 ] || exec /bin/sleep 1");
        FakeRestic(
            $"[ $1 != backup ] || [ $(grep -c unlock {_sandbox.PathOf("calls")}) = 3 ] "
                + "|| { echo 'repository is already locked exclusively' >&2; exit 1; }"
        );
        ScriptResult result = await _sandbox.RunAsync(Backup(new()));
        result.OrFail();
        Assert.Equal(4, Calls.Count(static call => call.StartsWith("backup", StringComparison.Ordinal)));
        Assert.Contains("note: waiting for another job", result.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Does_not_create_a_repository_after_a_wrong_password()
    {
        FakeRestic("echo 'Fatal: wrong password or no key found' >&2; exit 1");
        (await _sandbox.RunAsync(BackupScripts.Check)).AssertFailed("wrong password");
        Assert.Single(Calls);
    }

    [Theory]
    [InlineData("")]
    [InlineData("id")]
    [InlineData(":key")]
    public async Task Does_not_start_restic_without_a_whole_S3_key(string key)
    {
        FakeRestic("");
        _sandbox.Write("run/secrets/s3-key", key);
        BackupRepository bucket = ScriptSandbox.Repository with { Address = "s3:http://127.0.0.1/b", S3Secret = "key" };
        (await _sandbox.RunAsync(bucket.Backup("job", "db", new()))).AssertFailed("is not ACCESS_KEY:SECRET_KEY");
        Assert.Empty(Calls);
    }

    [Theory]
    [InlineData("ssh-ed25519 AAAA root@nas", "repository ssh-ed25519 AAAA\n")]
    [InlineData(
        "# nas:22 SSH-2.0\n[nas]:22 ecdsa-sha2 B\nssh-nas ssh-rsa C\n",
        "repository ecdsa-sha2 B\nrepository ssh-rsa C\n"
    )]
    public async Task Pins_host_keys_from_a_key_file_or_a_scan(string secret, string knownHosts)
    {
        _sandbox.Fake("ssh", "exit 1");
        _sandbox.Write("run/secrets/ssh-key", "private");
        _sandbox.Write("run/secrets/ssh-host-key", secret);
        BackupRepository server = ScriptSandbox.Repository with
        {
            Address = "sftp:backup@127.0.0.1:/srv",
            SshKeySecret = "key",
            HostKeySecret = "host",
        };
        ServiceSpec job = server.Job("job", "cat \"$tmp/known_hosts\"", [], [], TimeSpan.Zero);
        Assert.Equal(knownHosts, (await _sandbox.RunAsync(job)).OrFail());
    }

    [Theory]
    [InlineData("      --sparse   restore files as sparse", true)]
    [InlineData("      --verify", false)]
    public async Task Restores_sparse_files_if_restic_can(string help, bool isSparse)
    {
        FakeRestic($"[ \"$2\" != --help ] || echo '{help}'");
        (await _sandbox.RunAsync(BackupScripts.Restore)).OrFail();
        Assert.Equal(isSparse, Calls[^1].Contains("--sparse", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Stops_a_restore_whose_node_has_given_it_up()
    {
        FakeRestic("[ \"$2\" = --help ] || exec env --default-signal=INT sleep 600");
        Directory.CreateDirectory(_sandbox.PathOf("run/restore"));
        (await _sandbox.RunAsync(BackupScripts.Restore)).AssertFailed("the restore was cancelled");
    }

    private static ServiceSpec Backup(BackupSettings settings) =>
        ScriptSandbox.Repository.Backup("job", "db", settings);

    private void FakeRestic(string script) =>
        _sandbox.Fake("restic", $"echo \"$*\" >>{_sandbox.PathOf("calls")}\n{script}");
}
