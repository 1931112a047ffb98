using Cluster.LabTests.Labs;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Stacks;

/// <summary>A release with a failing migration, as the person who deploys it sees it.</summary>
[Collection(ClientLabCollection.Name)]
[Trait("Suite", "clients")]
public sealed class MigrationTests(SmallLabFixture fixture, ITestOutputHelper output)
{
    private const string Stack = "gated";
    private const string Web = $"{Stack}_web";
    private const string Migration = $"{Stack}_migrate";

    [Fact]
    public Task A_failing_migration_ends_the_deployment_and_starts_no_new_code() =>
        fixture.RunAsync(output, async (lab, ct) =>
        {
            (await DeployAsync(lab, "old", replicas: 1, exitCode: 0, ct)).OrThrow();

            CommandResult failed = await DeployAsync(lab, "new", replicas: 2, exitCode: 1, ct);
            Assert.Equal(1, failed.ExitCode);
            Assert.Contains($"{Migration} failed", failed.Errors, StringComparison.Ordinal);
            Assert.Contains(
                $"last log lines of {Migration}.1:\n    migrating to new",
                failed.Errors,
                StringComparison.Ordinal
            );

            await RunAsync(lab, ["service", "scale", $"{Web}=3"], ct);
            Assert.Contains(
                "RELEASE=old",
                await RunAsync(lab, ["exec", $"{Web}.2", "env"], ct),
                StringComparison.Ordinal
            );
            Assert.Contains(
                "RELEASE=old",
                await RunAsync(lab, ["exec", $"{Web}.3", "env"], ct),
                StringComparison.Ordinal
            );
            Assert.Contains($"{Migration} failed", await RunAsync(lab, ["explain", Web], ct), StringComparison.Ordinal);
            string services = await RunAsync(lab, ["stack", "services", Stack], ct);
            Assert.Contains($"3/3 (previous version: {Migration} failed)", services, StringComparison.Ordinal);

            await RunAsync(lab, ["stack", "rollback", Stack], ct);
            string runs = await RunAsync(lab, ["service", "runs", "--format", "{{.State}} {{.Failed}}", Migration], ct);
            Assert.Equal(["skipped 0", "failed 1", "completed 0"], runs.Split('\n'));
            await RunAsync(lab, ["stack", "rm", Stack], ct);
        });

    [Fact]
    public Task Failed_releases_prune_nothing_and_a_rollback_skips_them() => fixture.RunAsync(output, async (lab, ct) =>
        {
            const string Legacy = $"{Stack}_legacy";
            const string LegacyEntry = "  legacy: {image: 'lab/web:1', stop_grace_period: 1s}";
            string[] services = ["stack", "services", "--format", "{{.Name}}", Stack];
            (await DeployFileAsync(lab, $"{StackFile("good", 1, exitCode: 0)}\n{LegacyEntry}", ct)).OrThrow();
            Assert.Equal(1, (await DeployAsync(lab, "bad", replicas: 1, exitCode: 1, ct)).ExitCode);
            Assert.Equal(1, (await DeployAsync(lab, "worse", replicas: 1, exitCode: 1, ct)).ExitCode);
            await RunAsync(lab, ["exec", Legacy, "true"], ct);

            await RunAsync(lab, ["stack", "rollback", Stack], ct);
            Assert.Contains("RELEASE=good", await RunAsync(lab, ["exec", Web, "env"], ct), StringComparison.Ordinal);
            string outcomes = await RunAsync(lab, ["stack", "history", "--format", "{{.Outcome}}", Stack], ct);
            Assert.Equal(2, outcomes.Split('\n').Count(static outcome => outcome == "failed"));

            (await DeployAsync(lab, "better", replicas: 1, exitCode: 0, ct)).OrThrow();
            await Eventually.HoldsAsync(
                $"{Legacy} is pruned",
                Eventually.Patience,
                async token =>
                    (await RunAsync(lab, services, token)).Split('\n').FirstOrDefault(name => name == Legacy),
                ct
            );
            await RunAsync(lab, ["stack", "rm", Stack], ct);
        });

    private static async Task<string> RunAsync(Lab lab, string[] command, CancellationToken ct) =>
        (await lab.ClusterAsync(command, ct)).OrThrow().Output;

    private static Task<CommandResult> DeployAsync(
        Lab lab,
        string release,
        int replicas,
        int exitCode,
        CancellationToken ct
    ) => DeployFileAsync(lab, StackFile(release, replicas, exitCode), ct);

    private static Task<CommandResult> DeployFileAsync(Lab lab, string file, CancellationToken ct) =>
        lab.ClusterWithInputAsync(lab.Managers[0], file, ["stack", "deploy", "--prune", "-c", "-", Stack], ct);

    private static string StackFile(string release, int replicas, int exitCode) =>
        $"""
            services:
              migrate:
                image: lab/web:1
                entrypoint: sh -c 'echo migrating to {release}; exit {exitCode}'
                deploy:
                  mode: replicated-job
              web:
                image: lab/web:1
                environment: [RELEASE={release}]
                stop_grace_period: 1s
                depends_on:
                  migrate:
                    condition: service_completed_successfully
                deploy:
                  replicas: {replicas}
            """;
}
