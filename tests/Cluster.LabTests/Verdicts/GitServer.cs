using Cluster.LabTests.Labs;

namespace Cluster.LabTests.Verdicts;

/// <summary>Serves a repository for each stack from the machine beside the hosts.</summary>
internal sealed class GitServer(Lab lab) : IAsyncDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("git-lab").FullName;
    private readonly CancellationTokenSource _stopping = new();
    private Task _server = Task.CompletedTask;

    public static string UrlOf(string repository) => $"git://{Lab.LanAddress}/{repository}";

    public async Task StartAsync(CancellationToken ct)
    {
        const string Probe = "probe";
        await CommitAsync(Probe, "", ct);
        string[] daemon =
        [
            "git",
            "daemon",
            "--export-all",
            "--reuseaddr",
            $"--listen={Lab.LanAddress}",
            $"--base-path={_directory}",
        ];
        _server = lab.ExecuteAsync("lan", daemon, _stopping.Token);
        await Eventually.HoldsAsync(
            "the Git server responds",
            Eventually.Patience,
            async token =>
            {
                CommandResult listed = await lab.ExecuteAsync(
                    lab.Managers[0],
                    ["git", "-C", _directory, "ls-remote", UrlOf(Probe)],
                    token
                );
                return listed.ExitCode == 0 ? null : listed.Errors;
            },
            ct
        );
    }

    /// <summary>Commits the text as <c>compose.yml</c>, and returns the commit.</summary>
    public async Task<string> CommitAsync(string repository, string file, CancellationToken ct)
    {
        const string Script = """
            export GIT_CONFIG_GLOBAL=/dev/null GIT_CONFIG_NOSYSTEM=1
            [ -d "$1" ] || git init -q -b main "$1"
            cd "$1"
            printf '%s\n' "$2" >compose.yml
            git add -A
            git -c user.name=test -c user.email=test@localhost commit -q -m 'A change'
            git rev-parse HEAD
            """;
        string[] arguments = ["-ec", Script, "commit", Path.Combine(_directory, repository), file];
        return (await Command.RunAsync("sh", arguments, ct)).OrThrow().Output;
    }

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await Task.WhenAny(_server);
        _stopping.Dispose();
        Directory.Delete(_directory, recursive: true);
    }
}
