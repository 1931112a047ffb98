using Cluster.LabTests.Labs;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.OneOffs;

[Collection(SmallLabCollection.Name)]
[Trait("Suite", "cluster")]
public sealed class ServiceRunTests(SmallLabFixture fixture, ITestOutputHelper output)
{
    private const string Stack = """
        services:
          db:
            image: lab/web:1
            environment: {MODE: serve, NAME: "{{.Service.Name}}"}
            secrets: [key]
            volumes: ["data:/data"]
        secrets:
          key: {content: swordfish}
        volumes:
          data:
        """;

    [Fact]
    public async Task Runs_a_command_with_what_the_service_has_and_leaves_nothing() =>
        await fixture.RunAsync(output, async (lab, ct) =>
        {
            string manager = lab.Managers[0];
            (await lab.ClusterWithInputAsync(manager, Stack, ["stack", "deploy", "-c", "-", "once"], ct)).OrThrow();
            string home = Assert.Single(await lab.TasksAsync("once_db", ct)).Host;
            (await lab.ClusterAsync(["exec", "once_db", "sh", "-c", "echo row >/data/table"], ct)).OrThrow();

            await CarriesPipesAndExitCodeAsync(lab, ct);
            await HasTerminalAsync(lab, ct);
            await EndsWithItsClientAsync(lab, home, ct);

            (await lab.ClusterAsync(["stack", "rm", "once"], ct)).OrThrow();
            await Eventually.HoldsAsync(
                "the volume is removed",
                Eventually.Patience,
                async token =>
                    await lab.ClusterAsync(home, ["volume", "rm", "once_data"], token) is { ExitCode: not 0 } refused
                        ? refused.Errors
                        : null,
                ct
            );
        });

    private static async Task CarriesPipesAndExitCodeAsync(Lab lab, CancellationToken ct)
    {
        const string Script =
            "cat - /run/secrets/key /data/table; echo $NAME $MODE; wget -qO/dev/null db && echo up >&2; exit 3";
        string[] words = ["service", "run", "-e", "MODE={{once}}", "--entrypoint", "sh -c", "once_db", Script];

        CommandResult result = await lab.ClusterWithInputAsync(lab.Managers[0], "typed", words, ct);

        Assert.Equal("up", result.Errors);
        Assert.Equal("typed\nswordfishrow\nonce_db {{once}}", result.Output);
        Assert.Equal(3, result.ExitCode);
    }

    /// <summary>The command prints the terminal's size, and then gets Ctrl-C.</summary>
    private static async Task HasTerminalAsync(Lab lab, CancellationToken ct)
    {
        const string Script = """
            cd "$(mktemp -d)" && mkfifo keys && touch screen
            (until grep -q '30 100' screen || [ -e ended ]; do sleep 0.1; done; printf '\003') >keys &
            script -qefc 'stty rows 30 cols 100; cluster service run --entrypoint "sh -c" once_db "stty size; exec sleep 600"' /dev/null <keys >screen
            echo "exit $?"; touch ended; wait; cat screen; rm -r "$PWD"
            """;

        CommandResult result = await lab.ExecuteAsync(lab.Managers[0], ["sh", "-c", Script], ct);

        Assert.Contains("30 100", result.Output, StringComparison.Ordinal);
        Assert.Equal("exit 130", result.Lines[0]);
    }

    private static async Task EndsWithItsClientAsync(Lab lab, string home, CancellationToken ct)
    {
        const string Script = """
            cd "$(mktemp -d)" && mkfifo out
            cluster service run --entrypoint "sh -c" once_db "echo started; exec sleep 600" >out &
            head -n 1 out; kill -KILL $!; rm -r "$PWD"
            """;
        Assert.Equal("started", (await lab.ExecuteAsync(lab.Managers[0], ["sh", "-c", Script], ct)).Output);

        await Eventually.HoldsAsync(
            "only the service is left",
            Eventually.Patience,
            async token =>
                await lab.ServicesAsync(token) is [{ Name: "once_db", Running: 1 }] ? null : "there are others",
            ct
        );
        Assert.Single(await lab.ContainersAsync(home, ct));
    }
}
