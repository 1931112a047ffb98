using System.Globalization;
using Cluster.LabTests.Labs;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Docker;

/// <summary>The real <c>docker</c> against a manager: what people do with stacks and services, as they are used to.</summary>
[Collection(ClientLabCollection.Name)]
[Trait("Suite", "clients")]
public sealed class DockerClientTests(SmallLabFixture fixture, ITestOutputHelper output)
{
    private const string Stack = "shop", Web = Stack + "_web", Content = "hello";
    private const int Port = 8082;

    internal static readonly string Docker = System.Environment.GetEnvironmentVariable("CLUSTER_TEST_DOCKER") ?? "docker";

    private static readonly string File = string.Create(CultureInfo.InvariantCulture, $$"""
        version: "3.8"
        services:
          web:
            image: lab/web:1
            ports: ["{{Port}}:80"]
            networks: [back]
            secrets: [key]
            configs: [{source: site, target: /site.txt}]
            deploy: {replicas: 2}
        networks:
          back: {}
        secrets:
          key: {file: ./content.txt}
        configs:
          site: {file: ./content.txt}
        """);

    [Fact]
    [Trait("Suite", "smoke")]
    public async Task Deploys_a_stack_changes_it_and_takes_it_away() => await fixture.RunAsync(output, async (lab, ct) =>
    {
        string directory = Directory.CreateTempSubdirectory("docker-").FullName;
        try
        {
            await System.IO.File.WriteAllTextAsync(Path.Combine(directory, "content.txt"), Content, ct);
            await System.IO.File.WriteAllTextAsync(Path.Combine(directory, "stack.yml"), File, ct);
            await OkAsync(lab, ["stack", "deploy", "-c", Path.Combine(directory, "stack.yml"), Stack], ct);
        }
        finally
        {
            Directory.Delete(directory, recursive: true);
        }

        await RunsAsync(lab, "2/2", ct);
        Assert.Equal(["m1", "w1", "w2"], (await OkAsync(lab, ["node", "ls", "--format", "{{.Hostname}}"], ct)).Lines.Order(StringComparer.Ordinal));
        Assert.Equal(Stack, (await OkAsync(lab, ["stack", "ls", "--format", "{{.Name}}"], ct)).Output);
        Assert.Equal(Content, (await lab.ClusterAsync(["task", "exec", Web + ".1", "cat", "/run/secrets/key"], ct)).OrThrow().Output);
        Assert.Equal(Content, (await lab.ClusterAsync(["task", "exec", Web + ".1", "cat", "/site.txt"], ct)).OrThrow().Output);
        await lab.AnswersAsync("w1", Port, ct);

        // These wait until the service runs as they say.
        await OkAsync(lab, ["service", "scale", Web + "=3"], ct);
        await OkAsync(lab, ["service", "update", "--env-add", "COLOUR=blue", Web], ct);
        const string Environment = "{{.Spec.TaskTemplate.ContainerSpec.Env}}";
        Assert.Contains("COLOUR=blue", (await OkAsync(lab, ["service", "inspect", "-f", Environment, Web], ct)).Output, StringComparison.Ordinal);
        await OkAsync(lab, ["service", "rollback", Web], ct);
        Assert.Equal("[]", (await OkAsync(lab, ["service", "inspect", "-f", Environment, Web], ct)).Output);
        Assert.Contains("listens on port 80", (await OkAsync(lab, ["service", "logs", Web], ct)).Output, StringComparison.Ordinal);

        string worker = (await DockerAsync(lab, "w1", ["service", "ls"], ct)).Errors;
        Assert.Contains("This node is not a swarm manager", worker, StringComparison.Ordinal);

        await OkAsync(lab, ["stack", "rm", Stack], ct);
        foreach (string noun in new[] { "secret", "config", "service" }) Assert.Empty((await OkAsync(lab, [noun, "ls", "-q"], ct)).Output);
        Assert.DoesNotContain(Stack, (await OkAsync(lab, ["network", "ls"], ct)).Output, StringComparison.Ordinal);
    });

    [Fact]
    public async Task Serves_people_elsewhere_by_their_certificates() => await fixture.RunAsync(output, async (lab, ct) =>
    {
        string directory = Directory.CreateTempSubdirectory("docker-").FullName;
        try
        {
            foreach (string role in new[] { "reader", "operator" }) await IssueAsync(lab, Path.Combine(directory, role), role, ct);
            Assert.Equal(3, (await FromElsewhereAsync("reader", ["node", "ls", "--quiet"])).OrThrow().Lines.Count);
            string[] create = ["service", "create", "--detach", "--replicas", "0", "--name", "by-docker", "lab/web:1"];
            Assert.Contains("an operator's certificate is needed", (await FromElsewhereAsync("reader", create)).Errors, StringComparison.Ordinal);
            (await FromElsewhereAsync("operator", create)).OrThrow();
            Assert.Equal("by-docker", (await FromElsewhereAsync("reader", ["service", "ls", "--format", "{{.Name}}"])).OrThrow().Output);
            (await FromElsewhereAsync("operator", ["service", "rm", "by-docker"])).OrThrow();
            Assert.Contains(
                "requires root on this machine", (await FromElsewhereAsync("operator", ["volume", "ls"])).Errors, StringComparison.Ordinal);
        }
        finally
        {
            Directory.Delete(directory, recursive: true);
        }

        async Task<CommandResult> FromElsewhereAsync(string role, string[] arguments) => await lab.ExecuteAsync(
            "lan",
            [
                "env", $"DOCKER_HOST=tcp://{Lab.AddressOf(lab.Managers[0])}:2376", "DOCKER_TLS_VERIFY=1",
                $"DOCKER_CERT_PATH={Path.Combine(directory, role)}", Docker, .. arguments,
            ],
            ct);
    });

    /// <summary>As the manual says it: each program finds its part in the one file.</summary>
    private static async Task IssueAsync(Lab lab, string directory, string role, CancellationToken ct)
    {
        Directory.CreateDirectory(directory);
        string file = Path.Combine(directory, "identity.pem");
        (await lab.ClusterAsync(["cert", "issue", "ada", "--role", role, "--output", file], ct)).OrThrow();
        foreach (string part in new[] { "ca", "cert", "key" }) System.IO.File.Copy(file, Path.Combine(directory, part + ".pem"));
    }

    private static async Task RunsAsync(Lab lab, string replicas, CancellationToken ct) =>
        await Eventually.HoldsAsync($"{Web} runs {replicas}", Eventually.Patience, async token =>
        {
            string shown = (await OkAsync(lab, ["service", "ls", "--format", "{{.Replicas}}"], token)).Output;
            return shown == replicas ? null : shown;
        }, ct);

    private static async Task<CommandResult> OkAsync(Lab lab, IEnumerable<string> arguments, CancellationToken ct) =>
        (await DockerAsync(lab, lab.Managers[0], arguments, ct)).OrThrow();

    private static async Task<CommandResult> DockerAsync(Lab lab, string host, IEnumerable<string> arguments, CancellationToken ct) =>
        await lab.ExecuteAsync(host, [Docker, .. arguments], ct);
}
