using Cluster.LabTests.Labs;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Stacks;

/// <summary>What each task has for itself: the way from the flags to the files of a container.</summary>
[Collection(ClientLabCollection.Name)]
[Trait("Suite", "clients")]
public sealed class PlaceholderTests(SmallLabFixture fixture, ITestOutputHelper output)
{
    private const string Service = "own", Config = "own.conf", Secret = "own-secret", Host = "w1";

    [Fact]
    public async Task Are_filled_in_for_each_task() => await fixture.RunAsync(output, async (lab, ct) =>
    {
        (await lab.ClusterWithInputAsync(lab.Managers[0], "hunter2", ["secret", "create", Secret, "-"], ct)).OrThrow();
        const string template =
            $$$"""{{.Service.Labels.team}} {{if eq .Task.Slot "1"}}1{{else}}2{{end}} {{.Node.Hostname}} {{env "COLOUR"}} {{secret "{{{Secret}}}"}}""";
        (await lab.ClusterWithInputAsync(lab.Managers[0], template, ["config", "create", "--template-driver", "golang", Config, "-"], ct)).OrThrow();
        (await lab.ClusterAsync(
        [
            "service", "create", "--name", Service, "--replicas", "2", "--constraint", $"node.hostname=={Host}", "--label", "team=web", "--label",
            "place=data", "--env", "COLOUR=blue-{{.Task.Slot}}", "--hostname", "{{.Service.Name}}-{{.Task.Slot}}", "--secret", Secret, "--config",
            $"source={Config},target=/own", "--mount", "type=volume,source=own-{{.Task.Slot}},target=/{{.Service.Labels.place}}", "lab/web:1",
        ], ct)).OrThrow();
        foreach (var slot in new[] { 1, 2 })
        {
            Assert.Equal($"web {slot} {Host} blue-{slot} hunter2", await ReadAsync($"{Service}.{slot}", "cat", "/own"));
            Assert.Equal($"{Service}-{slot}", await ReadAsync($"{Service}.{slot}", "hostname"));
            Assert.NotEmpty(await ReadAsync($"{Service}.{slot}", "ls", "-d", "/data"));
            Assert.Contains($"own-{slot}", (await lab.ClusterAsync(Host, ["volume", "ls"], ct)).OrThrow().Output, StringComparison.Ordinal);
        }

        (await lab.ClusterAsync(["service", "rm", "--wait", Service], ct)).OrThrow();
        (await lab.ClusterAsync(["config", "rm", Config], ct)).OrThrow();
        await lab.RemoveSecretAsync(Secret, ct);
        (await lab.ClusterAsync(Host, ["volume", "rm", "own-1", "own-2"], ct)).OrThrow();

        async Task<string> ReadAsync(string task, params string[] command) =>
            (await lab.ClusterAsync(["task", "exec", task, .. command], ct)).OrThrow().Output;
    });
}
