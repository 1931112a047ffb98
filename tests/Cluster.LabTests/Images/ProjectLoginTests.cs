using System.Text;
using Cluster.LabTests.Labs;
using Cluster.LabTests.Network.Hosts;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Images;

/// <summary>Projects that share a registry: one with a password, one with a CI token, one with a credential helper.</summary>
[Collection(ImageLabCollection.Name)]
[Trait("Suite", "clients")]
public sealed class ProjectLoginTests(SmallLabFixture fixture, ITestOutputHelper output)
{
    private static readonly string Docker = Environment.GetEnvironmentVariable("CLUSTER_TEST_DOCKER") ?? "docker";
    private static readonly string Host = PrivateRegistry.Address;

    [Fact]
    public async Task Each_project_keeps_its_login_and_a_helper_renews_one() =>
        await fixture.RunAsync(output, RunAsync);

    private static async Task RunAsync(Lab lab, CancellationToken ct)
    {
        await using var registry = await PrivateRegistry.StartAsync(lab, wantsTokens: true, ct);
        using var lan = await NamespaceThread.StartAsync("registry", lab.LanNamespace);
        using var tokens = await lan.RunAsync(() => Task.FromResult(new ProjectTokenService(registry.Identity)));
        tokens.Accounts["shop:pw"] = "shop";
        tokens.Accounts["job:pw"] = "blog";
        tokens.Accounts["cloud:first"] = "cloud";
        var files = Directory.CreateTempSubdirectory("projects-").FullName;
        var helper = Path.Combine(
            Directory.CreateDirectory($"{lab.StateDirectory}/bin").FullName,
            "docker-credential-lab"
        );
        try
        {
            await File.WriteAllTextAsync($"{files}/helper", $"#!/bin/sh\ncat {files}/login.json\n", ct);
            (await lab.ExecuteAsync("m1", ["install", $"{files}/helper", helper], ct)).OrThrow();
            await File.WriteAllTextAsync($"{files}/login.json", """{"Username":"cloud","Secret":"first"}""", ct);
            var jobLogin = Convert.ToBase64String(Encoding.UTF8.GetBytes("job:pw"));
            await File.WriteAllTextAsync(
                $"{files}/config.json",
                $$"""{"auths":{"{{Host}}":{"auth":"{{jobLogin}}"} } }""",
                ct
            );

            string[] login = ["registry", "login", "-u", "shop", "--password-stdin", "--ca-cert", registry.Certificate];
            (await lab.ClusterWithInputAsync("m1", "pw", [.. login, $"{Host}/shop"], ct)).OrThrow();
            await ClusterAsync("registry", "login", "--credential-helper", "lab", $"{Host}/cloud");
            var shop = await PublishAsync("shop");
            var cloud = await PublishAsync("cloud");
            await PublishAsync("blog");

            var created = await DockerAsync([
                "service",
                "create",
                "-d",
                "--with-registry-auth",
                .. OnWorker("blog"),
                $"{Host}/blog/web:1",
            ]);
            Assert.DoesNotContain("could not be accessed", created.Errors, StringComparison.Ordinal);
            await Eventually.HoldsAsync(
                "blog runs",
                Eventually.Patience,
                async token => (await lab.TasksAsync("blog", token)).Any(task => task.IsRunning) ? null : "it does not",
                ct
            );
            Assert.Equal([$"{Host}/blog/web", $"{Host}/cloud", $"{Host}/shop", Host], await LoginsAsync());

            // The CI job has ended, and the password that the manager has cached has expired.
            tokens.Accounts.Clear();
            tokens.Accounts["shop:pw"] = "shop";
            tokens.Accounts["cloud:second"] = "cloud";
            await File.WriteAllTextAsync($"{files}/login.json", """{"Username":"cloud","Secret":"second"}""", ct);
            await ClusterAsync(["service", "create", .. OnWorker("shop"), shop]);
            var withoutTask = await lab.ClusterAsync("w1", ["image", "pull", cloud], ct);
            Assert.Contains("not for everybody", withoutTask.Errors, StringComparison.Ordinal);
            await ClusterAsync(["service", "create", .. OnWorker("cloud"), cloud]);
            Assert.Contains(await lab.TasksAsync("shop", ct), task => task.IsRunning);
            Assert.Contains(await lab.TasksAsync("cloud", ct), task => task.IsRunning);

            await ClusterAsync("service", "rm", "--wait", "blog", "shop", "cloud");
            await ClusterAsync("registry", "logout", $"{Host}/cloud");
            Assert.Equal([$"{Host}/shop", Host], await LoginsAsync());
        }
        finally
        {
            await lab.ClusterAsync(["service", "rm", "--wait", "blog", "shop", "cloud"], ct);
            await lab.ClusterAsync(["registry", "logout", $"{Host}/shop", $"{Host}/cloud", Host], ct);
            await Task.WhenAll(lab.Hosts.Select(host => lab.ClusterAsync(host, ["image", "prune", "--force"], ct)));
            File.Delete(helper);
            Directory.Delete(files, recursive: true);
        }

        // Leaves the image in the registry only, so that no other node can supply it. Returns its name with the digest.
        async Task<string> PublishAsync(string project)
        {
            var name = $"{Host}/{project}/web:1";
            await File.WriteAllTextAsync($"{files}/Dockerfile", $"FROM lab/web:1\nCOPY Dockerfile /{project}\n", ct);
            await ClusterAsync("image", "build", "-t", name, files);
            var built = (await DockerAsync("inspect", "--format", "{{.Id}}", name)).Output;

            // The Docker client sends the job's login; for the other projects, the node falls back on the cluster's.
            await DockerAsync("push", name);
            var pushed = (await DockerAsync("inspect", "--format", "{{index .RepoDigests 0}}", name)).Output;
            Assert.DoesNotContain(built, pushed, StringComparison.Ordinal);
            await ClusterAsync("image", "rm", name);
            await ClusterAsync("image", "rm", built);
            return pushed;
        }

        async Task<string[]> LoginsAsync() => (await ClusterAsync("registry", "ls", "-q")).Output.Split('\n');

        async Task<CommandResult> ClusterAsync(params string[] arguments) =>
            (await lab.ClusterAsync(arguments, ct)).OrThrow();

        async Task<CommandResult> DockerAsync(params string[] arguments) =>
            (await lab.ExecuteAsync("m1", ["env", "DOCKER_CONFIG=" + files, Docker, .. arguments], ct)).OrThrow();
    }

    private static string[] OnWorker(string service) => ["--name", service, "--constraint", "node.hostname==w1"];
}
