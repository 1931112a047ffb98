using Cluster.LabTests.Containers;
using Cluster.LabTests.Labs;
using Cluster.LabTests.Network.Hosts;
using Cluster.Testing.Connections;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Images;

/// <summary>A registry that wants a login, with a certificate of its own.</summary>
[Collection(ImageLabCollection.Name)]
[Trait("Suite", "clients")]
public sealed class PrivateRegistryTests(SmallLabFixture fixture, ITestOutputHelper output)
{
    private const string Service = "private", Worker = "w1";

    [Fact]
    public async Task Opens_to_all_nodes_with_one_login() => await fixture.RunAsync(output, async (lab, ct) =>
    {
        await using var registry = await PrivateRegistry.StartAsync(lab, wantsTokens: false, ct);
        var name = $"{PrivateRegistry.Address}/{PrivateRegistry.Repository}:1";
        var image = new BusyboxImage { Process = BusyboxImage.Idle };
        var digest = await registry.PushAsync("1", image, ct);

        var distrusted = (await lab.ClusterAsync(["image", "pull", name], ct)).Errors;
        Assert.True(distrusted.Contains("'cluster registry login --ca-cert'", StringComparison.Ordinal), distrusted);
        var refused = await registry.LoginAsync(lab, PrivateRegistry.Address, "a wrong password", ct);
        Assert.Contains($"{PrivateRegistry.Address} rejected the login of alice", refused.Errors, StringComparison.Ordinal);
        (await registry.LoginAsync(lab, PrivateRegistry.Address, PrivateRegistry.Password, ct)).OrThrow();
        Assert.Contains("alice", (await lab.ClusterAsync(["registry", "ls"], ct)).OrThrow().Output, StringComparison.Ordinal);

        // Who has no task from there gets no password.
        Assert.Contains("not for everybody", (await lab.ClusterAsync(Worker, ["image", "pull", name], ct)).Errors, StringComparison.Ordinal);
        (await lab.ClusterAsync(["service", "create", "--name", Service, "--mode", "global", name], ct)).OrThrow();
        Assert.Equal(lab.Hosts.Count, (await lab.TasksAsync(Service, ct)).Count(task => task.IsRunning));
        Assert.Contains(digest, (await lab.ClusterAsync(["service", "inspect", "--pretty", Service], ct)).OrThrow().Output, StringComparison.Ordinal);

        // What a node has gets a name there, and comes back the same.
        var copy = PrivateRegistry.Address + "/lab/copy:2";
        (await lab.ClusterAsync(["image", "tag", "lab/nginx:1", copy], ct)).OrThrow();
        var pushed = (await lab.ClusterAsync(["image", "push", copy], ct)).OrThrow().Output;
        (await lab.ClusterAsync(["image", "rm", copy], ct)).OrThrow();
        Assert.Equal(pushed, (await lab.ClusterAsync(["image", "pull", copy], ct)).OrThrow().Output);
        Assert.Equal(pushed, (await lab.ClusterAsync(["image", "push", copy], ct)).OrThrow().Output);

        // It may also stand in for another registry, here for one that nobody reaches.
        (await lab.ClusterAsync(["registry", "login", "--mirror", PrivateRegistry.Address, "registry.invalid"], ct)).OrThrow();
        Assert.Contains(
            digest, (await lab.ClusterAsync(["image", "pull", "registry.invalid/lab/private:1"], ct)).OrThrow().Output, StringComparison.Ordinal);
        (await lab.ClusterAsync(["registry", "logout", "registry.invalid"], ct)).OrThrow();
        (await lab.ClusterAsync(["service", "rm", "--wait", Service], ct)).OrThrow();
        (await lab.ClusterAsync(["registry", "logout", PrivateRegistry.Address], ct)).OrThrow();
        foreach (var host in lab.Hosts) (await lab.ClusterAsync(host, ["image", "prune", "--force"], ct)).OrThrow();
    });

    /// <summary>The registry sends people to others for a token, and takes it for seconds. While the line stands still, the first one ends.</summary>
    [Fact]
    public async Task Goes_on_with_a_new_token_where_a_download_broke_off() => await fixture.RunAsync(output, async (lab, ct) =>
    {
        const int Cut = 4 << 20;
        var noise = new byte[5 << 20];
        new Random(1).NextBytes(noise);
        var files = new Dictionary<string, string>(StringComparer.Ordinal) { ["noise"] = Convert.ToBase64String(noise) };
        await using var registry = await PrivateRegistry.StartAsync(lab, wantsTokens: true, ct);
        var digest = await registry.PushAsync("1", new BusyboxImage { Files = files }, ct);
        using var lan = await NamespaceThread.StartAsync("registry", lab.LanNamespace);
        using var tokens = await lan.RunAsync(() => Task.FromResult(new TokenService(registry.Identity)));
        await using var line = await lan.RunAsync(
            () => Task.FromResult(new CuttingProxy(PrivateRegistry.Place, Cut, () => registry.WhenTokensEndAsync(ct))));
        (await registry.LoginAsync(lab, line.Address, PrivateRegistry.Password, ct)).OrThrow();

        var name = $"{line.Address}/{PrivateRegistry.Repository}:1";
        Assert.Contains(digest, (await lab.ClusterAsync(["image", "pull", name], ct)).OrThrow().Output, StringComparison.Ordinal);
        Assert.Equal(1, line.Cuts);
        Assert.InRange(line.CarriedBytes, noise.Length, noise.Length + Cut); // not all of it again
        (await lab.ClusterAsync(["image", "rm", name], ct)).OrThrow();
        (await lab.ClusterAsync(["registry", "logout", line.Address], ct)).OrThrow();
    });
}
