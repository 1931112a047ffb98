using System.Text.Json.Nodes;

namespace Cluster.Benchmarks.Swarm;

/// <summary>An overlay network with one container on it, from whose network namespace the service is observed.</summary>
internal static class ClientService
{
    public const string Network = "benchmark";

    private const string Name = "client";

    /// <param name="engine">The API of <paramref name="host"/>.</param>
    /// <param name="host">The manager that runs the container.</param>
    /// <param name="ct">Cancels the wait.</param>
    /// <returns>The process id of the container.</returns>
    public static async Task<int> StartAsync(DockerEngine engine, string host, CancellationToken ct)
    {
        await engine.PostAsync("networks/create", new { Name = Network, Driver = "overlay" }, ct);
        var spec = new
        {
            Name,
            TaskTemplate = new
            {
                ContainerSpec = new { WebService.Image },
                Networks = new[] { new { Target = Network } },
                Placement = new { Constraints = new[] { $"node.hostname=={host}" } },
            },
            EndpointSpec = new { Mode = "dnsrr" },
        };
        await engine.PostAsync("services/create", spec, ct);
        await Poll.UntilAsync(
            "the client container runs",
            async () => (await engine.RunningTasksAsync(Name, ct)).Count == 1,
            ct
        );

        List<JsonNode> tasks = await engine.RunningTasksAsync(Name, ct);
        string containerId = tasks.Single().Text("Status", "ContainerStatus", "ContainerID");
        JsonNode container = await engine.GetAsync($"containers/{containerId}/json", ct);
        return container.Field("State", "Pid").GetValue<int>();
    }
}
