using System.Globalization;
using Cluster.LabTests.Labs;
using Cluster.LabTests.Recovery;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Stacks;

/// <summary>Compose's keys for GPUs, priorities and the writable layer, on a real node. The GPUs are stand-ins.</summary>
[Collection(ClientLabCollection.Name)]
[Trait("Suite", "clients")]
public sealed class ResourceKeyTests(SmallLabFixture fixture, ITestOutputHelper output)
{
    [Fact]
    public async Task Each_task_gets_its_own_device_from_a_YAML_file()
    {
        const string Devices = """
            cdiVersion: 0.6.0
            kind: lab.test/gpu
            devices:
              - {name: "0", containerEdits: {env: [GPU=first], deviceNodes: [{path: /dev/gpu, hostPath: /dev/zero}]}}
              - {name: "1", containerEdits: {env: [GPU=second], deviceNodes: [{path: /dev/gpu, hostPath: /dev/null}]}}
            """;
        using CancellationTokenSource limit = new(TimeSpan.FromMinutes(15), TimeProvider.System);
        Lab lab = DisposableLab.Create("gpu", managers: 1, workers: 0);
        string file = $"/var/run/cdi/{lab.Name}.yaml";
        Directory.CreateDirectory(Path.GetDirectoryName(file)!);
        await File.WriteAllTextAsync(file, Devices, limit.Token);
        try
        {
            await lab.UseAsync(output, () => TakeDevicesAsync(lab, limit.Token), limit.Token, "--allow", "devices");
        }
        finally
        {
            File.Delete(file);
        }
    }

    [Theory]
    [InlineData("$write >/junk")]
    [InlineData("exec 3>/junk; rm /junk; $write >&3")]
    [InlineData("$write >>/etc/hostname")]
    public Task A_task_that_writes_more_than_its_size_is_evicted(string script) =>
        fixture.RunAsync(output, async (lab, ct) =>
        {
            const string Stack = "services: {web: {image: 'lab/web:1', storage_opt: {size: 8m}}}";
            (await lab.ClusterWithInputAsync("m1", Stack, ["stack", "deploy", "-c", "-", "layer"], ct)).OrThrow();

            // The eviction ends this command too.
            string command =
                $"write='dd if=/dev/zero bs=1M count=12'; {script}; sleep {Eventually.Patience.TotalSeconds:F0}";
            await lab.ClusterAsync(["exec", "layer_web.1", "sh", "-c", command], ct);

            await ShowsAsync(lab, "layer_web", "it wrote more than its limit of 8MiB", ct);
            (await lab.ClusterAsync(["stack", "rm", "layer"], ct)).OrThrow();
        });

    [Fact]
    public Task A_higher_priority_takes_the_room_and_gives_it_back() => fixture.RunAsync(output, async (lab, ct) =>
        {
            string[] inspect = ["node", "inspect", "w2", "--format", "{{.Description.Resources.MemoryBytes}}"];
            long memory = long.Parse(
                (await lab.ClusterAsync(inspect, ct)).OrThrow().Output,
                CultureInfo.InvariantCulture
            );
            async Task DeployAsync(string stack, int priority)
            {
                string file = $$"""
                    services:
                      web:
                        image: lab/web:1
                        deploy:
                          x-cluster-priority: {{priority}}
                          placement: {constraints: [node.hostname==w2]}
                          resources: {reservations: {memory: {{memory / 5 * 3}} } }
                    """;
                (await lab.ClusterWithInputAsync("m1", file, ["stack", "deploy", "-c", "-", stack], ct)).OrThrow();
            }

            await DeployAsync("low", priority: 0);
            await DeployAsync("high", priority: 10);
            (await lab.ClusterAsync(["exec", "high_web.1", "true"], ct)).OrThrow();
            await ShowsAsync(lab, "low_web", "preempted", ct);
            Assert.NotEqual(0, (await lab.ClusterAsync(["exec", "low_web.1", "true"], ct)).ExitCode);

            (await lab.ClusterAsync(["stack", "rm", "high"], ct)).OrThrow();
            await Eventually.HoldsAsync(
                "low_web runs again",
                Eventually.Patience,
                async token =>
                    await lab.ClusterAsync(["exec", "low_web.1", "true"], token) is { ExitCode: not 0 } no
                        ? no.Errors
                        : null,
                ct
            );
            (await lab.ClusterAsync(["stack", "rm", "low"], ct)).OrThrow();
        });

    private static async Task TakeDevicesAsync(Lab lab, CancellationToken ct)
    {
        string[] create =
        [
            "service",
            "create",
            "--name=train",
            "--replicas=2",
            "--generic-resource=lab.test/gpu=1",
            "lab/web:1",
        ];
        (await lab.ClusterAsync(create, ct)).OrThrow();

        string[] taken = [await GpuOfAsync(1), await GpuOfAsync(2)];
        Assert.Equal(["first", "second"], taken.Order(StringComparer.Ordinal));
        (await lab.ClusterAsync(["service", "scale", "--detach", "train=3"], ct)).OrThrow();
        await ShowsAsync(lab, "train", "insufficient lab.test/gpu", ct);

        async Task<string> GpuOfAsync(int slot) =>
            (await lab.ClusterAsync(["exec", $"train.{slot}", "sh", "-c", "test -c /dev/gpu && echo $GPU"], ct))
                .OrThrow()
                .Output;
    }

    private static Task ShowsAsync(Lab lab, string service, string error, CancellationToken ct) =>
        Eventually.HoldsAsync(
            $"a task of {service} has the error '{error}'",
            Eventually.Patience,
            async token =>
            {
                string tasks = (await lab.ClusterAsync(["service", "ps", "--no-trunc", service], token)).Output;
                return tasks.Contains(error, StringComparison.Ordinal) ? null : tasks;
            },
            ct
        );
}
