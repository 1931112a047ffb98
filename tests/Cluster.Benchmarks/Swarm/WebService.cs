using System.Text.Json.Nodes;

namespace Cluster.Benchmarks.Swarm;

/// <summary>The measured service, as the managers see it. Its spec leaves all policies at their defaults.</summary>
internal sealed class WebService(DockerEngine engine, bool useRoutingMesh)
{
    public const string Name = "web";
    public const string Image = "lab/web:1";
    public const int TargetPort = 80;
    public const int PublishedPort = 8080;

    /// <summary>Each container responds here with its version, a space, and a random id of its own.</summary>
    public const string InstancePath = "/instance";

    private const string StartScript = $"""
        read -r id </proc/sys/kernel/random/uuid; echo "$VERSION $id" >/www{InstancePath}; exec /usr/bin/serve
        """;

    public Task CreateAsync(ServiceState state, CancellationToken ct) =>
        engine.PostAsync("services/create", Spec(state), ct);

    public async Task UpdateAsync(ServiceState state, CancellationToken ct)
    {
        JsonNode service = await engine.GetAsync($"services/{Name}", ct);
        string path = $"services/{service.Text("ID")}/update?version={service.Text("Version", "Index")}";
        await engine.PostAsync(path, Spec(state), ct);
    }

    /// <summary>Both products monitor the last new task for a while before they complete a rolling update.</summary>
    public Task WaitForCompletedUpdateAsync(CancellationToken ct) =>
        Poll.UntilAsync("the update is completed", () => IsUpdateCompletedAsync(ct), ct);

    /// <summary>Waits until the managers report exactly the wanted tasks, all of them on hosts that are up.</summary>
    public Task WaitForTasksAsync(ServiceState wanted, CancellationToken ct) =>
        Poll.UntilAsync(
            $"the managers report {wanted.Replicas} running tasks of {wanted.Version}",
            async () =>
            {
                List<string> hosts = await HostsOfRunningTasksAsync(wanted.Version, ct);
                return hosts.Count == wanted.Replicas && hosts.All(wanted.Hosts.Contains);
            },
            ct
        );

    /// <returns>One host name for each running task of the version.</returns>
    public async Task<List<string>> HostsOfRunningTasksAsync(string version, CancellationToken ct)
    {
        JsonNode nodes = await engine.GetAsync("nodes", ct);
        Dictionary<string, string> hostNames = nodes
            .Items()
            .ToDictionary(node => node.Text("ID"), node => node.Text("Description", "Hostname"));
        List<JsonNode> tasks = await engine.RunningTasksAsync(Name, ct);
        return [.. tasks.Where(task => HasVersion(task, version)).Select(task => hostNames[task.Text("NodeID")])];
    }

    private static string Variable(string version) => $"VERSION={version}";

    private static bool HasVersion(JsonNode task, string version) =>
        task.Field("Spec", "ContainerSpec", "Env").Items().Any(variable => variable.Text() == Variable(version));

    private async Task<bool> IsUpdateCompletedAsync(CancellationToken ct)
    {
        JsonNode service = await engine.GetAsync($"services/{Name}", ct);
        JsonNode status = service.Field("UpdateStatus");
        return status.Text("State") switch
        {
            "completed" => true,
            "updating" => false,
            _ => throw new InvalidOperationException($"the rolling update failed: {status.ToJsonString()}"),
        };
    }

    private object Spec(ServiceState state)
    {
        string[] command = ["/bin/sh", "-c", StartScript];
        return new
        {
            Name,
            TaskTemplate = new
            {
                ContainerSpec = new
                {
                    Image,
                    Command = command,
                    Env = new[] { Variable(state.Version) },
                },
                Networks = new[] { new { Target = ClientService.Network } },
            },
            Mode = new { Replicated = new { state.Replicas } },
            EndpointSpec = EndpointSpec(),
        };
    }

    private object EndpointSpec()
    {
        if (!useRoutingMesh)
        {
            return new { Mode = "dnsrr" };
        }

        var port = new
        {
            Protocol = "tcp",
            TargetPort,
            PublishedPort,
            PublishMode = "ingress",
        };
        return new { Mode = "vip", Ports = new[] { port } };
    }
}
