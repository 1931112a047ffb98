using System.Security.Cryptography;
using System.Text;
using Cluster.LabTests.Labs;
using Cluster.LabTests.Quorum;
using Xunit;

namespace Cluster.LabTests.Git;

/// <summary>The stack that follows a <see cref="ShopRepository"/>, as its operator and its visitors see it.</summary>
internal sealed class FollowedShop(Lab lab, ShopRepository repository)
{
    public const string Name = "gitshop";

    private const string KeySecret = "gitshop-key";
    private const string WebhookSecret = "gitshop-webhook";
    private const string WebhookKey = "webhook-key";

    /// <summary>The manager that receives commands. It is never the one that is killed.</summary>
    private string _manager = lab.Managers[0];

    /// <summary>The URL of a file that exists once <see cref="OpenGateAsync"/> has run.</summary>
    public string GateUrl(string gate) =>
        $"http://{Lab.AddressOf(lab.Workers[0])}:{ShopRepository.DatabasePort}/{gate}";

    public Task<CommandResult> RunAsync(string[] arguments, CancellationToken ct) =>
        lab.ClusterAsync(_manager, arguments, ct);

    public async Task CreateSecretsAsync(CancellationToken ct)
    {
        (await RunAsync(["secret", "create", KeySecret, $"{repository.Location}/client"], ct)).OrThrow();
        string fromWindows = $"\uFEFF{WebhookKey}\r\n";
        (
            await lab.ClusterWithInputAsync(_manager, fromWindows, ["secret", "create", WebhookSecret, "-"], ct)
        ).OrThrow();
    }

    public Task<CommandResult> FollowAsync(string branch, string[] more, CancellationToken ct) =>
        RunAsync(
            [
                "stack",
                "deploy",
                $"--git={repository.Url}",
                $"--branch={branch}",
                "--compose-file=compose.yml",
                $"--git-secret={KeySecret}",
                $"--git-webhook-secret={WebhookSecret}",
                $"--env=WEB_PORT={ShopRepository.WebPort}",
                $"--env=DATABASE_PORT={ShopRepository.DatabasePort}",
                .. more,
                Name,
            ],
            ct
        );

    /// <summary>Calls the webhook of a manager that does not lead, and returns the HTTP status.</summary>
    public async Task<string> CallWebhookAsync(bool isSigned, CancellationToken ct)
    {
        string leader = await QuorumState.LeaderAsync(lab, _manager, ct);
        string url = $"http://{Lab.AddressOf(lab.Managers.First(one => one != leader))}:2380/stacks/{Name}";
        byte[] signature = HMACSHA256.HashData(Encoding.UTF8.GetBytes(isSigned ? WebhookKey : "wrong"), "{}"u8);
        string header = $"X-Hub-Signature-256: sha256={Convert.ToHexStringLower(signature)}";
        string[] curl = ["curl", "-sS", "-o", "/dev/null", "-w", "%{http_code}", "-H", header, "-d", "{}", url];
        return (await lab.ExecuteAsync("lan", curl, ct)).OrThrow().Output;
    }

    public async Task<string> StatusAsync(string template, CancellationToken ct) =>
        (await RunAsync(["stack", "git", "status", "--format", template, Name], ct)).OrThrow().Output;

    /// <summary>Waits until the attempt for a commit has a state, and fails at once if it ends in another.</summary>
    public Task ReachesAsync(string commit, string state, CancellationToken ct) =>
        Eventually.HoldsAsync(
            $"commit {commit} is {state}",
            Eventually.Patience,
            async token =>
            {
                const string Template = "{{.AttemptCommit}} {{.AttemptState}} {{.Problem}}";
                CommandResult status = await RunAsync(["stack", "git", "status", "--format", Template, Name], token);
                if (status.Output.StartsWith($"{commit} {state}", StringComparison.Ordinal))
                {
                    return null;
                }

                Assert.DoesNotContain($"{commit} succeeded", status.Output, StringComparison.Ordinal);
                return status.Output + status.Errors;
            },
            ct
        );

    /// <summary>Waits until the port of every host serves the version.</summary>
    public async Task ServesAsync(string version, CancellationToken ct)
    {
        foreach (string host in lab.Hosts)
        {
            await HasPageAsync($"http://{Lab.AddressOf(host)}:{ShopRepository.WebPort}/version", version, ct);
        }
    }

    /// <summary>Waits until the database has the row, which a migration or a build has written.</summary>
    public Task HasRowAsync(string row, CancellationToken ct) => HasPageAsync(GateUrl("schema"), row, ct);

    public async Task OpenGateAsync(string gate, CancellationToken ct) =>
        (await RunAsync(["exec", $"{Name}_db", "touch", $"/www/{gate}"], ct)).OrThrow();

    /// <summary>Kills the leader's daemon, and starts it again when another manager leads.</summary>
    public async Task ReplaceLeaderAsync(CancellationToken ct)
    {
        string leader = await QuorumState.LeaderAsync(lab, _manager, ct);
        _manager = lab.Managers.First(manager => manager != leader);
        await lab.KillDaemonAsync(leader, ct);
        await Eventually.HoldsAsync(
            "another manager leads",
            Eventually.Patience,
            async token => await RunAsync(["stack", "ls"], token) is { ExitCode: not 0 } failed ? failed.Errors : null,
            ct
        );
        await lab.StartAsync(leader, ct);
        await QuorumState.IsWholeAsync(lab, ct);
    }

    public async Task RemoveAsync(CancellationToken ct)
    {
        (await RunAsync(["stack", "rm", Name], ct)).OrThrow();
        (await RunAsync(["secret", "rm", KeySecret, WebhookSecret], ct)).OrThrow();

        // A daemon that is killed during a build keeps the unfinished layers for a day, or until a prune.
        foreach (string manager in lab.Managers)
        {
            (await lab.ClusterAsync(manager, ["image", "prune", "--force"], ct)).OrThrow();
        }
    }

    private Task HasPageAsync(string url, string line, CancellationToken ct) =>
        Eventually.HoldsAsync(
            $"{url} has the line {line}",
            Eventually.Patience,
            async token =>
            {
                CommandResult page = await lab.ExecuteAsync("lan", ["curl", "-sS", "--max-time", "30", url], token);
                return page.Lines.Contains(line) ? null : page.Output + page.Errors;
            },
            ct
        );
}
