using Cluster.LabTests.Labs;
using Cluster.LabTests.Scopes;
using Xunit;

namespace Cluster.LabTests.Upgrades;

/// <summary>An identity whose scope the last release has stored, as a personal team.</summary>
internal sealed class UpgradedScope(Lab lab, CancellationToken ct) : IDisposable
{
    private readonly CiMachine _user = new(lab, ct);

    /// <summary>Call it while all nodes run the last release.</summary>
    public Task CreateAsync() => _user.LogInAsync("early", "--stack", "early*", "--grant", "secret:password");

    /// <summary>Call it when the feature level has risen. The user still has the command line of the last release.</summary>
    /// <param name="today">The command line that knows teams.</param>
    public async Task AssertSameAccessAsync(string today)
    {
        await Eventually.HoldsAsync(
            "the scope is a personal team",
            Eventually.Patience,
            async _ =>
                await _user.RunAsync(today, "auth", "team", "ls", "-q") is { Output: not "user.early" } other
                    ? $"{other}"
                    : null,
            ct
        );
        Assert.Equal("password", await _user.OkAsync("cluster", "secret", "ls", "--format", "{{.Name}}"));
        Assert.Equal("", await _user.OkAsync("cluster", "service", "ls", "-q"));
        await _user.OkAsync("cluster", "network", "create", "early_net");
        await _user.OkAsync("cluster", "network", "rm", "early_net");
        await _user.IsRefusedAsync("limited to the stacks early*", "cluster", "network", "create", "late_net");
    }

    public void Dispose() => _user.Dispose();
}
