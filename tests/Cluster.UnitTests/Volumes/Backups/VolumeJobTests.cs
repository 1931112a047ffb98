using Cluster.Backups.Catalog;
using Cluster.Backups.Volumes;
using Cluster.Model.Backups;
using Cluster.Model.Specs;
using Cluster.Model.Volumes;
using Xunit;

namespace Cluster.UnitTests.Volumes.Backups;

/// <summary>What a job does when restic fails or hangs, with a stand-in that logs its calls.</summary>
public sealed class VolumeJobTests : IDisposable
{
    private readonly JobSandbox _sandbox = new();

    private string[] Calls => File.Exists(_sandbox.PathOf("calls")) ? File.ReadAllLines(_sandbox.PathOf("calls")) : [];

    public void Dispose() => _sandbox.Dispose();

    [Fact]
    public async Task Only_one_of_several_jobs_of_any_version_creates_a_directory_repository()
    {
        FakeRestic("case $1 in cat) [ -e $ROOT/config ] ;; init) sleep 0.5; : >$ROOT/config ;; esac");

        JobResult[] results = await Task.WhenAll(
            Enumerable.Range(0, 4).Select(number => _sandbox.RunAsync(On(isOlderNode: number % 2 == 1, Backup())))
        );

        Assert.All(results, static result => result.OrFail());
        Assert.Single(Calls, static call => call.StartsWith("init", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Does_not_create_a_repository_over_one_that_has_lost_its_config()
    {
        FakeRestic(
            "case $1 in cat) mkdir -p $RESTIC_REPOSITORY/snapshots; : >$RESTIC_REPOSITORY/snapshots/one; exit 1 ;; esac"
        );

        (await _sandbox.RunAsync(Backup())).AssertFailed("its file 'config' is missing");

        Assert.DoesNotContain(Calls, static call => call.StartsWith("init", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Fails_when_another_job_has_created_the_repository_too()
    {
        FakeRestic("case $* in cat*) exit 1 ;; *keys) echo one; echo two ;; esac");
        (await _sandbox.RunAsync(Backup())).AssertFailed("two jobs have created this repository at once");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Leaves_the_creation_to_another_job_on_request(bool isOlderNode)
    {
        FakeRestic("exit 1");
        ServiceSpec job = Backup();
        job = job with { Container = job.Container with { Env = [.. job.Container.Env, "BACKUP_MUST_EXIST=1"] } };

        Assert.Equal(10, (await _sandbox.RunAsync(On(isOlderNode, job))).ExitCode);

        Assert.Single(Calls);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Does_not_create_a_repository_after_a_wrong_password(bool isOlderNode)
    {
        FakeRestic("echo 'Fatal: wrong password or no key found' >&2; exit 1");
        (await _sandbox.RunAsync(On(isOlderNode, JobSandbox.Job(BackupActions.Check)))).AssertFailed("wrong password");
        Assert.Single(Calls);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_check_finds_only_the_mark_that_the_first_node_has_written(bool isOlderNode)
    {
        FakeRestic("");
        (await CheckAsync(!isOlderNode, BackupActions.WriteMark, "fresh")).OrFail();

        (await CheckAsync(isOlderNode, BackupActions.ExpectMark, "fresh")).OrFail();
        (await CheckAsync(isOlderNode, BackupActions.ExpectMark, "other")).AssertFailed(BackupJobLayout.NotShared);

        Task<JobResult> CheckAsync(bool isOlder, string action, string mark) =>
            _sandbox.RunAsync(On(isOlder, JobSandbox.Job(BackupActions.Check, action, mark)));
    }

    [Fact]
    public async Task Interrupts_restic_at_the_timeout_and_deletes_nothing()
    {
        FakeRestic("[ $1 != backup ] || { : >$ROOT/hangs; exec sleep 600; }");
        HeldTime time = new(BackupJobs.DefaultTimeout);
        _sandbox.Time = time;
        Task<JobResult> job = _sandbox.RunAsync(
            JobSandbox.Repository.Backup("job", "db", new() { Keep = ["--keep-last=1"] })
        );
        await _sandbox.WaitForFileAsync("hangs", job);

        (await time.Held.ReadAsync())();

        (await job).AssertFailed("timed out after 43200 s (--time-limit)");
        Assert.Equal(["cat", "backup", "unlock"], Calls.Select(static call => call.Split(' ')[0]));
    }

    [Theory]
    [InlineData(BackupActions.Check)]
    [InlineData(BackupActions.List)]
    public async Task Gives_up_early_on_a_repository_that_never_responds(string action)
    {
        FakeRestic(": >$ROOT/hangs; exec sleep 600");
        HeldTime time = new(LocalRepository.OpenTimeout);
        _sandbox.Time = time;
        Task<JobResult> job = _sandbox.RunAsync(JobSandbox.Job(action));
        await _sandbox.WaitForFileAsync("hangs", job);

        (await time.Held.ReadAsync())();

        (await job).AssertFailed("the repository /backups does not respond");
    }

    [Fact]
    public async Task Removes_stale_locks_and_waits_for_the_others()
    {
        FakeRestic(
            "[ $1 != backup ] || [ $(grep -c unlock $ROOT/calls) = 2 ] || { echo 'repository is already locked' >&2; exit 1; }"
        );
        JobResult result = await _sandbox.RunAsync(Backup());
        result.OrFail();
        Assert.Equal(3, Calls.Count(static call => call.StartsWith("backup", StringComparison.Ordinal)));
        Assert.Contains("note: waiting for another job", result.Errors, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", false)]
    [InlineData("id", false)]
    [InlineData(":key", false)]
    [InlineData("id", true)]
    public async Task Does_not_start_restic_without_a_whole_S3_key(string key, bool isOlderNode)
    {
        FakeRestic("");
        _sandbox.Write("run/secrets/s3-key", key);
        BackupRepository bucket = JobSandbox.Repository with { Address = "s3:http://127.0.0.1/b", S3Secret = "key" };
        (await _sandbox.RunAsync(On(isOlderNode, Backup(bucket)))).AssertFailed("ACCESS_KEY:SECRET_KEY");
        Assert.Empty(Calls);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Pins_host_keys_from_a_key_file_or_a_scan(bool isOlderNode)
    {
        _sandbox.Fake("ssh", "exit 1");
        _sandbox.Write("run/secrets/ssh-key", "private");
        _sandbox.Write(
            "run/secrets/ssh-host-key",
            "ssh-ed25519 A root@nas\n# nas:22 SSH-2.0\n[nas]:22 ecdsa-sha2 B\nssh-nas ssh-rsa C"
        );
        FakeRestic(
            """
            file=$(echo "$*" | sed 's/.*UserKnownHostsFile=\([^ ]*\).*/\1/')
            case $file in /tmp/*) file=$ROOT$file; esac
            cat "$file"
            """
        );
        BackupRepository server = JobSandbox.Repository with
        {
            Address = "sftp:backup@127.0.0.1:/srv",
            SshKeySecret = "key",
            HostKeySecret = "host",
        };

        JobResult result = await _sandbox.RunAsync(
            On(isOlderNode, server.EngineJob("job", BackupActions.List, [], [], TimeSpan.Zero))
        );

        Assert.Equal("repository ssh-ed25519 A\nrepository ecdsa-sha2 B\nrepository ssh-rsa C\n", result.OrFail());
    }

    [Fact]
    public async Task Reads_keys_as_Windows_saves_them()
    {
        _sandbox.Fake("ssh", "exit 1");
        _sandbox.Write("run/secrets/s3-key", "\uFEFFid: key\r\n");
        _sandbox.Write("run/secrets/ssh-key", "\uFEFFone\r\ntwo\r\n");
        _sandbox.Write("run/secrets/ssh-host-key", "\uFEFFssh-ed25519 A\r\n");
        BackupRepository bucket = JobSandbox.Repository with { Address = "s3:http://127.0.0.1/b", S3Secret = "key" };
        BackupRepository server = JobSandbox.Repository with
        {
            Address = "sftp:backup@127.0.0.1:/srv",
            SshKeySecret = "key",
            HostKeySecret = "host",
        };
        async Task<string> ListAsync(BackupRepository repository) =>
            (await _sandbox.RunAsync(repository.EngineJob("job", BackupActions.List, [], [], TimeSpan.Zero))).OrFail();

        FakeRestic("echo \"<$AWS_ACCESS_KEY_ID|$AWS_SECRET_ACCESS_KEY>\"");
        Assert.Equal("<id|key>\n", await ListAsync(bucket));
        FakeRestic("cd ${RESTIC_PASSWORD_FILE%/*}; cat known_hosts key");
        Assert.Equal("repository ssh-ed25519 A\none\ntwo\n", await ListAsync(server));
    }

    [Theory]
    [InlineData("s3:https://id:secret@s3.test/b", "s3:https://s3.test/b")]
    [InlineData("s3:http://id:se/cr+et@s3.test:9000/b", "s3:http://s3.test:9000/b")]
    [InlineData("s3:http://minio:9000/b/me@home", "s3:http://minio:9000/b/me@home")]
    [InlineData("s3:http://[fd00::1]/b/me@home", "s3:http://[fd00::1]/b/me@home")]
    [InlineData("sftp://me@nas//srv", "sftp://me@nas//srv")]
    public void Drops_a_key_from_the_address(string given, string kept) =>
        Assert.Equal(kept, S3Address.WithoutLogin(given));

    [Theory]
    [InlineData("      --sparse   restore files as sparse", true)]
    [InlineData("      --verify", false)]
    public async Task Restores_sparse_files_if_restic_can(string help, bool isSparse)
    {
        FakeRestic($"case $* in *--help) echo '{help}'; esac");
        (await _sandbox.RunAsync(JobSandbox.Job(BackupActions.Restore, "abc"))).OrFail();
        Assert.Equal(isSparse, Calls[^1].Contains("--sparse", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_failed_restore_names_the_cause_and_not_only_the_number_of_errors()
    {
        FakeRestic(
            "case $* in *--help) exit; esac; printf 'verification failed\\nFatal: There were 1 errors\\n' >&2; exit 1"
        );
        (await _sandbox.RunAsync(JobSandbox.Job(BackupActions.Restore, "abc"))).AssertFailed("verification failed");
    }

    [Fact]
    public async Task Stops_a_restore_whose_node_has_given_it_up()
    {
        FakeRestic("case $* in *--help) exit; esac; rm $ROOT/run/restore/lease; exec sleep 600");
        _sandbox.Write("run/restore/lease", "");
        File.Delete(_sandbox.PathOf("data/file"));
        (await _sandbox.RunAsync(JobSandbox.Job(BackupActions.Restore, "abc"))).AssertFailed(
            "the restore was cancelled"
        );
    }

    [Fact]
    public async Task A_team_expires_only_the_backups_that_it_has_made_in_this_cluster()
    {
        FakeRestic("");
        _sandbox.Write($".{BackupTags.Directory}/db", $"{BackupTags.VolumeId}7");
        ServiceSpec job = JobSandbox.Repository.Backup("job", "db", new() { Keep = ["--keep-last=1"] });
        string share = new TeamShare("one", "shop", "db").Setting;

        (
            await _sandbox.RunAsync(job with { Container = job.Container with { Env = [.. job.Container.Env, share] } })
        ).OrFail();

        Assert.Contains(",team-of=one ", Calls.Last(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_command_for_older_nodes_starts_the_engine_where_there_is_one()
    {
        _sandbox.Fake("cluster", "echo \"$*\"");
        Directory.CreateDirectory(_sandbox.PathOf("opt/cluster"));
        File.Move(_sandbox.PathOf("bin/cluster"), _sandbox.PathOf("opt/cluster/cluster"));
        ServiceSpec job = Backup();

        string output = (await _sandbox.RunAsync(BackupJobs.ForAnyNode(job))).OrFail();

        Assert.Equal(string.Join(' ', job.Container.Command.Skip(1).Concat(job.Container.Args)), output.Trim());
    }

    [Fact]
    public async Task Gives_restic_the_variables_and_options_of_the_settings()
    {
        _sandbox.Write(
            "run/secrets/restic-env",
            "# OSS\r\nexport AWS_DEFAULT_REGION='oss-eu'\r\n\r\ns3.bucket-lookup = dns # for OSS"
        );
        FakeRestic("echo $AWS_DEFAULT_REGION");

        Assert.Equal("oss-eu\n", (await _sandbox.RunAsync(JobSandbox.Job(BackupActions.List))).OrFail());
        Assert.All(Calls, static call =>
            Assert.StartsWith("--option=s3.bucket-lookup=dns ", call, StringComparison.Ordinal)
        );
    }

    [Theory]
    [InlineData("RESTIC_PASSWORD_COMMAND=hidden", "line 2: RESTIC_PASSWORD_COMMAND is not allowed")]
    [InlineData("LD_PRELOAD=/data/hidden.so", "LD_PRELOAD is not allowed")]
    [InlineData("RESTIC_REPOSITORY=rclone:hidden", "RESTIC_REPOSITORY is not allowed")]
    [InlineData("AWS_SECRET_ACCESS_KEY=hidden", "AWS_SECRET_ACCESS_KEY is not allowed")]
    [InlineData("sftp.command=hidden", "sftp.command is not allowed")]
    [InlineData("s3.region=a,sftp.command=hidden", "one word")]
    [InlineData("hidden", "line 2: expected NAME=VALUE")]
    [InlineData("hidden==", "line 2: expected NAME=VALUE")]
    public async Task Does_not_start_restic_with_a_setting_that_is_not_allowed(string line, string reason)
    {
        _sandbox.Write("run/secrets/restic-env", $"GOGC=20\n{line}\n");
        FakeRestic("");

        JobResult result = await _sandbox.RunAsync(Backup());

        result.AssertFailed(reason);
        Assert.DoesNotContain("hidden", result.Errors, StringComparison.Ordinal);
        Assert.Empty(Calls);
    }

    [Fact]
    public async Task An_older_node_does_not_ignore_the_settings()
    {
        _sandbox.Write("run/secrets/restic-env", "GOGC=20");
        FakeRestic("");
        (await _sandbox.RunAsync(On(isOlderNode: true, Backup()))).AssertFailed("too old");
        Assert.Empty(Calls);
    }

    [Theory]
    [InlineData("Stat: The specified bucket does not exist", "bucket does not exist")]
    [InlineData("Stat: NoSuchBucket", "NoSuchBucket")]
    [InlineData("Stat: tls: x509: certificate signed by unknown authority", "install the package ca-certificates")]
    public async Task Does_not_wait_while_restic_repeats_a_refused_request(string cause, string reason)
    {
        FakeRestic($"echo 'Stat(<config/>) returned error, retrying after 1.2s: {cause}' >&2; exec sleep 600");
        (await _sandbox.RunAsync(JobSandbox.Job(BackupActions.List))).AssertFailed(reason);
    }

    [Fact]
    public async Task Creates_a_bucket_for_which_restic_keeps_asking()
    {
        FakeRestic(
            """
            [ $1 != init ] || : >$ROOT/config
            [ ! -e $ROOT/config ] || exit 0
            echo 'Stat(<config/>) returned error, retrying after 1s: Stat: The specified bucket does not exist' >&2
            exec sleep 600
            """
        );
        (await _sandbox.RunAsync(Backup())).OrFail();
        Assert.Contains(Calls, static call => call.StartsWith("backup", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_timeout_names_what_restic_was_retrying()
    {
        HeldTime time = new(LocalRepository.OpenTimeout);
        _sandbox.Time = time;

        // More than a pipe holds, so the job has read the first line when the file appears.
        FakeRestic(
            """
            echo 'Stat(<config/>) returned error, retrying after 1s: dial tcp: connection refused' >&2
            seq 100000 >&2; : >$ROOT/said; exec sleep 600
            """
        );
        Task<JobResult> job = _sandbox.RunAsync(JobSandbox.Job(BackupActions.List));
        await _sandbox.WaitForFileAsync("said", job);
        (await time.Held.ReadAsync())();

        (await job).AssertFailed("timed out after 60 s (last retry: dial tcp: connection refused)");
    }

    private static ServiceSpec Backup(BackupRepository? repository = null) =>
        (repository ?? JobSandbox.Repository).Backup("job", "db", new() { Timeout = TimeSpan.Zero });

    private static ServiceSpec On(bool isOlderNode, ServiceSpec job) => isOlderNode ? BackupJobs.ForAnyNode(job) : job;

    private void FakeRestic(string script) => _sandbox.Fake("restic", $"echo \"$*\" >>$ROOT/calls\n{script}");
}
