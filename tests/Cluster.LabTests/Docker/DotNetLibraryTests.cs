using System.Text;
using Cluster.LabTests.Labs;
using Docker.DotNet;
using Docker.DotNet.Models;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Docker;

/// <summary>Programs in .NET speak to Docker by <c>Docker.DotNet.Enhanced</c>: each kind of object, against a manager.</summary>
[Collection(ClientLabCollection.Name)]
[Trait("Suite", "clients")]
public sealed class DotNetLibraryTests(SmallLabFixture fixture, ITestOutputHelper output)
{
    private const string Name = "by-dotnet", StackLabel = "com.docker.stack.namespace";

    private static readonly Dictionary<string, string> Labels = new() { [StackLabel] = Name };

    [Fact]
    public async Task Makes_a_service_with_all_that_it_needs_and_takes_it_away() => await fixture.RunAsync(output, async (lab, ct) =>
    {
        using var docker = new DockerClientBuilder().WithEndpoint(new Uri($"unix://{lab.DockerSocketOf(lab.Managers[0])}")).Build();
        Assert.True((await docker.System.GetSystemInfoAsync(ct)).Swarm!.ControlAvailable);
        Assert.NotEmpty((await docker.Swarm.InspectSwarmAsync(ct)).JoinTokens!.Worker);
        var worker = (await docker.Swarm.ListNodesAsync(ct)).First(node => node.Spec!.Role == "worker").ID;
        await ChangeAsync(docker, worker, spec => spec.Labels![Name] = "yes", ct);
        await ChangeAsync(docker, worker, spec => Assert.True(spec.Labels!.Remove(Name)), ct);

        var content = Encoding.UTF8.GetBytes("hello");
        var secret = await docker.Secrets.CreateAsync(new SwarmSecretSpec { Name = Name, Labels = Labels, Data = content }, ct);
        var config = await docker.Configs.CreateConfigAsync(
            new SwarmCreateConfigParameters { Config = new SwarmConfigSpec { Name = Name, Labels = Labels, Data = content } }, ct);
        var network = await docker.Networks.CreateNetworkAsync(
            new NetworksCreateParameters { Name = Name, Driver = "overlay", Labels = Labels, Options = new Dictionary<string, string>() }, ct);
        await docker.Volumes.CreateAsync(new VolumesCreateParameters { Name = Name, Labels = Labels }, ct);
        Assert.Equal(Name, (await docker.Volumes.InspectAsync(Name, ct)).Labels![StackLabel]);

        var spec = SpecWith(secret.ID, config.ID, network.ID);
        var service = (await docker.Swarm.CreateServiceAsync(new ServiceCreateParameters { Service = spec }, ct)).ID!;
        await RunsAsync(docker, service, replicas: 1, ct);
        var found = await docker.Swarm.InspectServiceAsync(service, ct);
        found.Spec!.Mode!.Replicated!.Replicas = 2;
        await docker.Swarm.UpdateServiceAsync(
            service, new ServiceUpdateParameters { Service = found.Spec, Version = (long)found.Version!.Index!.Value }, ct);
        await RunsAsync(docker, service, replicas: 2, ct);
        using (var log = await docker.Swarm.GetServiceLogsAsync(service, tty: false, new ServiceLogsParameters { ShowStdout = true }, ct))
            Assert.Contains("listens on port 80", (await log.ReadOutputToEndAsync(ct)).stdout, StringComparison.Ordinal);

        await docker.Swarm.RemoveServiceAsync(service, ct);
        await docker.Secrets.DeleteAsync(secret.ID, ct);
        await docker.Configs.RemoveConfigAsync(config.ID, ct);
        await docker.Networks.DeleteNetworkAsync(network.ID, ct);
        await docker.Volumes.RemoveAsync(Name, cancellationToken: ct);
        Assert.Empty(await docker.Swarm.ListServicesAsync(new ServiceListParameters { Filters = Only("label", $"{StackLabel}={Name}") }, ct));
    });

    private static async Task ChangeAsync(DockerClient docker, string node, Action<NodeUpdateParameters> change, CancellationToken ct)
    {
        var found = await docker.Swarm.InspectNodeAsync(node, ct);
        change(found.Spec!);
        await docker.Swarm.UpdateNodeAsync(node, found.Version!.Index!.Value, found.Spec!, ct);
    }

    private static ServiceSpec SpecWith(string secret, string config, string network) => new()
    {
        Name = Name,
        Labels = Labels,
        Mode = new ServiceMode { Replicated = new ReplicatedService { Replicas = 1 } },
        TaskTemplate = new TaskSpec
        {
            ContainerSpec = new ContainerSpec
            {
                Image = "lab/web:1",
                Labels = Labels,
                Secrets = [new SecretReference { SecretID = secret, SecretName = Name, File = new() { Name = Name, UID = "0", GID = "0" } }],
                Configs = [new SwarmConfigReference { ConfigID = config, ConfigName = Name, File = new() { Name = "/site", UID = "0", GID = "0" } }],
            },
            Networks = [new NetworkAttachmentConfig { Target = network, Aliases = ["shop"] }],
        },
    };

    private static async Task RunsAsync(DockerClient docker, string service, int replicas, CancellationToken ct) =>
        await Eventually.HoldsAsync($"{replicas} tasks run", Eventually.Patience, async token =>
        {
            var filters = Only("service", service);
            filters["desired-state"] = new Dictionary<string, bool> { ["running"] = true };
            var tasks = await docker.Tasks.ListAsync(new TasksListParameters { Filters = filters }, token);
            return tasks.Count(task => task.Status!.State == TaskState.Running) == replicas
                ? null
                : string.Join(", ", tasks.Select(task => $"{task.Status!.State} {task.Status.Err}"));
        }, ct);

    private static Dictionary<string, IDictionary<string, bool>> Only(string key, string value) =>
        new() { [key] = new Dictionary<string, bool> { [value] = true } };
}
