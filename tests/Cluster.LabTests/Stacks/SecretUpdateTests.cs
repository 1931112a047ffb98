using System.Globalization;
using System.Text;
using Cluster.LabTests.Labs;
using Cluster.LabTests.Quorum;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Stacks;

/// <summary>A secret keeps its name and gets another content, in new containers or in those that run.</summary>
[Collection(StackLabCollection.Name)]
[Trait("Suite", "cluster")]
public sealed class SecretUpdateTests(QuorumLabFixture fixture, ITestOutputHelper output)
{
    private const string Secret = "password", Service = "client";

    [Fact]
    public async Task Reaches_all_containers_and_the_old_one_comes_back_with_a_rollback() => await fixture.RunAsync(output, async (lab, ct) =>
    {
        string manager = lab.Managers[0];
        await GiveAsync("create", "one");
        (await lab.ClusterAsync(["service", "create", "--name", Service, "--replicas", "2", "--secret", Secret, "lab/web:1"], ct)).OrThrow();
        Assert.Equal(["one", "one"], await ReadAsync());
        await GiveAsync("update", "two");
        Assert.Equal(["two", "two"], await ReadAsync());
        (await lab.ClusterAsync(["service", "rollback", Service], ct)).OrThrow();
        Assert.Equal(["one", "one"], await ReadAsync());
        (await lab.ClusterAsync(["service", "rollback", Service], ct)).OrThrow();

        var before = await ProcessesAsync();
        await GiveAsync("update", "three", "--refresh", "live");
        await Eventually.HoldsAsync("containers have the new content", Eventually.Patience, async _ =>
            (await ReadAsync()).All(static content => content == "three") ? null : "not all", ct);
        Assert.Equal(before, await ProcessesAsync());
        (await lab.ClusterAsync(["service", "rm", "--wait", Service], ct)).OrThrow();
        await lab.RemoveSecretAsync(Secret, ct);

        async Task GiveAsync(string verb, string content, params string[] flags) =>
            (await lab.ClusterWithInputAsync(manager, Encoding.UTF8.GetBytes(content), ["secret", verb, .. flags, Secret, "-"], ct)).OrThrow();

        async Task<int[]> ProcessesAsync()
        {
            List<int> processes = [];
            foreach (string host in lab.Hosts)
            {
                processes.AddRange((await lab.ContainersAsync(host, ct)).Where(container => container.State == "RUNNING")
                    .Select(container => container.ProcessId));
            }

            return [.. processes.Order()];
        }

        async Task<string[]> ReadAsync()
        {
            List<string> contents = [];
            foreach (int process in await ProcessesAsync())
            {
                string path = string.Create(CultureInfo.InvariantCulture, $"/proc/{process}/root/run/secrets/{Secret}");
                contents.Add(await File.ReadAllTextAsync(path, ct));
            }

            return [.. contents];
        }
    });
}
