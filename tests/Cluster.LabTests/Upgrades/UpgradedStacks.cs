using Cluster.LabTests.Labs;
using Xunit;

namespace Cluster.LabTests.Upgrades;

/// <summary>Stacks that only the last release's command line touches, and whose operations span the upgrade.</summary>
internal sealed class UpgradedStacks(Lab lab, CancellationToken ct)
{
    /// <summary>A new service has no deadline, so its release lasts until a node gets the label.</summary>
    private const string LateService = """
          late:
            image: lab/web:1
            deploy: { placement: { constraints: [node.labels.late==yes] } }
        """;

    private LabStack Pending => StackOf("pending");

    /// <summary>Call it when the feature level has risen. Removes the stacks.</summary>
    public Task FinishAsync() => Task.WhenAll(FinishReleaseAsync(), UseOldClientAsync());

    /// <summary>Each version leaves a file of its name in the volume.</summary>
    private static string FileOf(string version) =>
        $$"""
            volumes:
              data:
            services:
              web:
                image: lab/web:1
                entrypoint: [sh, -c, "touch /data/{{version}}; exec serve"]
                environment: [VERSION={{version}}]
                volumes: ["data:/data"]
                deploy: { placement: { constraints: [node.role==worker] } }
            """;

    private static Task HasAsync(LabStack stack, string version, string files) =>
        stack.ExecPrintsAsync("web", "echo $VERSION:; ls /data", $"{version}: {files}");

    private static async Task DeployTwiceAsync(LabStack stack)
    {
        (await stack.DeployAsync(FileOf("v1"))).OrThrow();
        await stack.HasOutcomesAsync("succeeded");
        await HasAsync(stack, "v1", files: "v1");
        (await stack.DeployAsync(FileOf("v2"), "--snapshot")).OrThrow();
        await stack.HasOutcomesAsync("succeeded succeeded");
        await HasAsync(stack, "v2", files: "v1 v2");
    }

    private LabStack StackOf(string name) =>
        new(lab, name, ct) { Program = Path.Combine(ReleaseLabFixture.Released, "cluster") };

    /// <summary>Call it while all nodes run the last release.</summary>
    public async Task BeginAsync()
    {
        (await Pending.DeployAsync(FileOf("v1"))).OrThrow();
        await Pending.HasOutcomesAsync("succeeded");
        (await Pending.DeployAsync($"{FileOf("v2")}\n{LateService}", "--detach")).OrThrow();
        await HasAsync(Pending, "v2", files: "v1 v2");
    }

    private async Task FinishReleaseAsync()
    {
        Assert.Equal(["succeeded", "deploying"], await Pending.OutcomesAsync());
        await Pending.RunAsync($"node update --label-add late=yes {lab.Workers[0]}");
        await Pending.HasOutcomesAsync("succeeded succeeded");
        await Pending.RemoveAsync();
    }

    private async Task UseOldClientAsync()
    {
        LabStack stack = StackOf("original");
        LabStack clone = StackOf("copy");
        await DeployTwiceAsync(stack);
        await stack.RunAsync($"stack clone {stack.Name} {clone.Name}");
        await stack.RunAsync($"stack rollback --with-data --yes {stack.Name}");
        await stack.HasOutcomesAsync("succeeded succeeded succeeded");
        await HasAsync(stack, "v1", files: "v1");
        await HasAsync(clone, "v2", files: "v1 v2");
        await clone.RemoveAsync();
        await stack.RemoveAsync();
    }
}
