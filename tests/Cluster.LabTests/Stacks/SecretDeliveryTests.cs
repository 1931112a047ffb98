using System.Security.Cryptography;
using Cluster.LabTests.Labs;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Stacks;

/// <summary>Secrets that arrive encrypted, and secrets that containers get as variables.</summary>
[Collection(SmallLabCollection.Name)]
[Trait("Suite", "cluster")]
public sealed class SecretDeliveryTests(SmallLabFixture fixture, ITestOutputHelper output)
{
    private const string EncryptedStack = """
        services:
          web: {image: "lab/web:1", secrets: [key]}
        secrets:
          key: {file: PATH, x-cluster-encrypted: true}
        """;

    [Fact]
    public async Task Deploys_a_file_that_age_has_encrypted() => await fixture.RunAsync(output, async (lab, ct) =>
        {
            string directory = Directory.CreateTempSubdirectory("cluster-age-").FullName;
            try
            {
                await DeployEncryptedAsync(lab, Path.Combine(directory, "key.age"), ct);
            }
            finally
            {
                Directory.Delete(directory, recursive: true);
            }
        });

    [Fact]
    public async Task Passes_a_variable_that_is_on_no_disk_and_in_no_output() =>
        await fixture.RunAsync(output, async (lab, ct) =>
        {
            MarkerSearch search = new(RandomNumberGenerator.GetBytes(32));
            string value = $"{search.Text} \"$ü\\\nend";
            string manager = lab.Managers[0];
            (await lab.ClusterWithInputAsync(manager, value, ["secret", "create", "token", "-"], ct)).OrThrow();
            string[] health =
            [
                "--health-cmd",
                "test -n \"$TOKEN\"",
                "--health-interval",
                "1s",
                "--health-start-period",
                "5m",
            ];
            string[] create =
            [
                "service",
                "create",
                "--name",
                "env",
                "--secret",
                "source=token,env=TOKEN",
                .. health,
                "lab/web:1",
            ];
            (await lab.ClusterAsync(create, ct)).OrThrow();

            Assert.Contains(
                $"TOKEN={value}\0",
                (await lab.ClusterAsync(["exec", "env", "cat", "/proc/1/environ"], ct)).Output + "\0",
                StringComparison.Ordinal
            );
            Assert.Equal(value, await ReadVariableAsync(lab, ct));
            Assert.Empty(await search.FilesBelowAsync(lab.StateDirectory, ct));
            Assert.Empty(await search.FilesBelowAsync(lab.RunDirectory, ct));
            await AssertHiddenAsync(lab, search, ct);

            (await lab.ClusterWithInputAsync(manager, "next", ["secret", "update", "token", "-"], ct)).OrThrow();
            Assert.Equal("next", await ReadVariableAsync(lab, ct));
            (await lab.ClusterAsync(["service", "rm", "--wait", "env"], ct)).OrThrow();
            await lab.RemoveSecretAsync("token", ct);
        });

    private static async Task DeployEncryptedAsync(Lab lab, string file, CancellationToken ct)
    {
        string manager = lab.Managers[0];
        string stack = EncryptedStack.Replace("PATH", file, StringComparison.Ordinal);
        string[] deploy = ["stack", "deploy", "-c", "-", "sealed"];
        string recipient = (await lab.ClusterAsync(["secret", "recipient"], ct)).OrThrow().Output;
        (await Command.RunAsync("age", ["-r", recipient, "-o", file], "swordfish\n"u8.ToArray(), ct)).OrThrow();
        (await lab.ClusterWithInputAsync(manager, stack, deploy, ct)).OrThrow();
        Assert.Equal(
            "swordfish",
            (await lab.ClusterAsync(["exec", "sealed_web", "cat", "/run/secrets/key"], ct)).Output
        );
        TaskRow task = Assert.Single(await lab.TasksAsync("sealed_web", ct));

        CommandResult again = await lab.ClusterWithInputAsync(manager, "swordfish", ["secret", "encrypt"], ct);
        await File.WriteAllTextAsync(file, again.OrThrow().Output.ReplaceLineEndings("\r\n"), ct);
        (await lab.ClusterWithInputAsync(manager, stack, deploy, ct)).OrThrow();
        (await lab.ClusterAsync(["secret", "update", "--encrypted", "sealed_key", file], ct)).OrThrow();
        Assert.Equal(task, Assert.Single(await lab.TasksAsync("sealed_web", ct)));

        (await lab.ClusterAsync(["stack", "rm", "sealed"], ct)).OrThrow();
    }

    private static async Task<string> ReadVariableAsync(Lab lab, CancellationToken ct) =>
        (await lab.ClusterAsync(["exec", "env", "sh", "-c", "printf %s \"$TOKEN\""], ct)).OrThrow().Output;

    private static async Task AssertHiddenAsync(Lab lab, MarkerSearch search, CancellationToken ct)
    {
        TaskRow task = Assert.Single(await lab.TasksAsync("env", ct));
        Assert.False(search.IsPrinted((await lab.ClusterAsync(["service", "inspect", "env"], ct)).OrThrow()));
        Assert.False(search.IsPrinted((await lab.ClusterAsync(["task", "inspect", task.Id], ct)).OrThrow()));
        string[] inspect =
        [
            "-sSf",
            "--unix-socket",
            lab.DockerSocketOf(task.Host),
            $"http://docker/containers/{task.Id}/json",
        ];
        Assert.False(search.IsPrinted((await Command.RunAsync("curl", inspect, ct)).OrThrow()));
    }
}
