using Cluster.Manager.Registries;
using Cluster.Model;
using Cluster.Model.Objects;
using Xunit;

namespace Cluster.UnitTests.Manager;

/// <summary>Runs real programs as credential helpers, and caches what they return.</summary>
public sealed class CredentialHelperTests : IDisposable
{
    private const string Name = "registry.example.org";

    private static readonly CancellationToken Ct = CancellationToken.None;

    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("credential-helpers-");

    public void Dispose() => _directory.Delete(recursive: true);

    [Theory]
    [InlineData(Name, Name)]
    [InlineData("docker.io", "https://index.docker.io/v1/")]
    public async Task Asks_the_program_as_docker_does(string registry, string input)
    {
        await InstallAsync("""printf '{"Username":"%s","Secret":"%s"}' "$1" "$(cat)" """);

        RegistryLogin login = (await Program(TimeProvider.System).GetAsync("test", registry)).Value;

        Assert.Equal(("get", input), (login.User, login.Password));
    }

    [Theory]
    [InlineData("echo not found; echo no role >&2; exit 1", "exited with code 1: no role: not found")]
    [InlineData("""echo '{"Secret":"hunter2"}'; exit 3""", "exited with code 3")]
    [InlineData("echo hunter2", "did not print a JSON object with Username and Secret")]
    [InlineData("echo '[1]'", "did not print a JSON object with Username and Secret")]
    [InlineData("head -c 1000000 /dev/zero", "did not print a JSON object with Username and Secret")]
    [InlineData("""echo '{"Secret":"hunter2"}'""", "printed no valid Username and Secret for " + Name)]
    public async Task Says_why_a_program_gave_no_login(string script, string reason)
    {
        await InstallAsync(script);

        Result<RegistryLogin> result = await Program(TimeProvider.System).GetAsync("test", Name);

        Assert.Equal("docker-credential-test " + reason, result.Error?.Message);
    }

    [Theory]
    [InlineData("missing", "docker-credential-missing is not on the PATH of clusterd")]
    [InlineData("x/../test", "give the NAME of a program")]
    public async Task Runs_only_a_name_on_the_path(string helper, string reason)
    {
        Result<RegistryLogin> result = await Program(TimeProvider.System).GetAsync(helper, Name);

        Assert.Contains(reason, result.Error?.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Ends_a_program_that_hangs()
    {
        await InstallAsync("exec sleep 600");

        Result<RegistryLogin> result = await Program(new ImpatientTime()).GetAsync("test", Name);

        Assert.Equal("docker-credential-test did not finish within 20 s", result.Error?.Message);
    }

    [Fact]
    public async Task Runs_a_helper_again_only_when_its_login_is_old_or_refused()
    {
        ManualTime time = new();
        int runs = 0;
        bool isBroken = false;
        CredentialHelperCache cache = new((_, _) => Task.FromResult(Run()), time);

        RegistryLogin first = (await GetAsync()).Value;
        Assert.Equal("1", (await GetAsync()).Value.Password);
        Assert.Equal("2", (await GetAsync(first.Fingerprint())).Value.Password);
        Assert.Equal("2", (await GetAsync(first.Fingerprint())).Value.Password);
        time.Advance(CredentialHelperCache.Lifetime);
        RegistryLogin third = (await GetAsync()).Value;
        Assert.Equal("3", third.Password);

        isBroken = true;
        time.Advance(CredentialHelperCache.Lifetime);
        Assert.Equal(third, (await GetAsync()).Value);
        Assert.Equal("broken", (await GetAsync(third.Fingerprint())).Error?.Message);

        Task<Result<RegistryLogin>> GetAsync(params string[] refused) => cache.GetAsync("test", Name, refused, Ct);

        Result<RegistryLogin> Run() =>
            isBroken
                ? ClusterError.FailedPrecondition("broken")
                : new RegistryLogin { User = "a", Password = $"{++runs}" };
    }

    [Fact]
    public async Task Callers_share_a_run_that_outlives_a_cancelled_one()
    {
        TaskCompletionSource<Result<RegistryLogin>> result = new();
        int runs = 0;
        CredentialHelperCache cache = new(
            (_, _) =>
            {
                Interlocked.Increment(ref runs);
                return result.Task;
            },
            TimeProvider.System
        );

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() =>
            cache.GetAsync("test", Name, [], new(canceled: true))
        );
        Task<Result<RegistryLogin>> waiting = cache.GetAsync("test", Name, [], Ct);
        result.SetResult(new RegistryLogin { User = "a", Password = "b" });

        Assert.Equal("b", (await waiting).Value.Password);
        Assert.Equal(1, runs);
    }

    private CredentialHelperProgram Program(TimeProvider time) => new($".:/nonexistent:{_directory.FullName}", time);

    /// <summary>
    /// Another process writes the file. If this one did, a process that another test starts could inherit the open
    /// file, and the kernel would refuse to run it.
    /// </summary>
    private async Task InstallAsync(string script)
    {
        string source = Path.Combine(_directory.FullName, "source");
        await File.WriteAllTextAsync(source, $"#!/bin/sh\n{script}\n");
        string program = Path.Combine(_directory.FullName, "docker-credential-test");
        using var install = System.Diagnostics.Process.Start("install", [source, program]);
        await install.WaitForExitAsync();
    }

    /// <summary>Its timers fire at once.</summary>
    private sealed class ImpatientTime : TimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            base.CreateTimer(callback, state, TimeSpan.FromMilliseconds(1), period);
    }
}
