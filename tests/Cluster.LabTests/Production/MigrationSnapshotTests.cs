using Cluster.LabTests.Labs;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Production;

/// <summary>A migration deletes a file and overwrites another, and the user has not asked for a snapshot.</summary>
[Collection(ProductionLab.Name)]
[Trait("Suite", "data")]
public sealed class MigrationSnapshotTests(OneNodeLabFixture fixture, ITestOutputHelper output)
{
    private const string Volume = "notes_files";
    private const string ListSnapshots = $"volume snapshot ls -q {Volume}";
    private const string ReadReleaseAndFiles = "echo $RELEASE; cd /files && grep -H . *";

    [Fact]
    public Task Restores_the_files_when_a_migration_in_production_has_destroyed_them() =>
        fixture.RunAsync(output, RunAsync);

    private static async Task RunAsync(Lab lab, CancellationToken ct)
    {
        LabStack stack = new(lab, "notes", ct);
        await stack.RunAsync("node update --production --yes");
        (await stack.DeployAsync(StackFile("v1", migration: "echo 1 >schema"))).OrThrow();

        // No migration writes this file, so only a snapshot can bring it back.
        await stack.ExecPrintsAsync("web", "echo milk >/files/note", "");
        await stack.ExecPrintsAsync("web", ReadReleaseAndFiles, "v1 note:milk schema:1");
        Assert.Equal("", await stack.RunAsync(ListSnapshots));

        (await stack.DeployAsync(StackFile("v2", migration: "rm -f note; echo 2 >schema"))).OrThrow();
        await stack.ExecPrintsAsync("web", ReadReleaseAndFiles, "v2 schema:2");
        string snapshot = Assert.Single((await stack.CallAsync(ListSnapshots)).OrThrow().Lines);
        Assert.StartsWith("stack-notes-r1-", snapshot, StringComparison.Ordinal);

        await stack.RunAsync("stack rollback --with-data --force notes");
        await stack.ExecPrintsAsync("web", ReadReleaseAndFiles, "v1 note:milk schema:1");
        await stack.HasOutcomesAsync("succeeded succeeded succeeded");

        await stack.RemoveAsync();
        await stack.RunAsync($"volume rm {Volume}");
        await stack.RunAsync("node update --production=false --encrypt-traffic=false --volume-copies 1 --yes");
    }

    private static string StackFile(string release, string migration) =>
        $$"""
            services:
              migrate:
                image: lab/web:1
                entrypoint: [sh, -ec, "cd /files; {{migration}}"]
                volumes: ["files:/files"]
                deploy: {mode: replicated-job}
              web:
                image: lab/web:1
                environment: [RELEASE={{release}}]
                volumes: ["files:/files"]
                depends_on: {migrate: {condition: service_completed_successfully} }
            volumes:
              files: {x-cluster-data: shared}
            """;
}
