using System.Text.Json;
using Cluster.Model.Specs;
using Microsoft.AspNetCore.Http;

namespace Cluster.UnitTests.Routes.Differential;

/// <summary>What Traefik's Swarm and Docker providers read from Docker. Each service has one task, and names serve as ids.</summary>
internal sealed class FakeDockerApi(Sample sample)
{
    public const string Endpoint = "127.0.0.3:2375";

    private const string ApiVersion = "1.47";

    private readonly StaticConfiguration _configuration = new(sample);

    public Task RespondAsync(HttpContext context)
    {
        string filters = context.Request.Query["filters"].ToString();
        object body = context.Request.Path.Value!.Split('/') switch
        {
            [.., "services"] => sample.Running.Select(ServiceOf),
            [.., "networks"] => sample.Networks.Select(static name => new { Id = name, Name = name }),
            [.., "tasks"] => sample
                .Services.Where(service => filters.Contains($"\"{service.Name}\"", StringComparison.Ordinal))
                .Select(TaskOf),
            [.., "containers", "json"] => sample.Running.Select(static service => new { Id = service.Name }),
            [.., "containers", var id, "json"] => ContainerOf(sample.Services.Single(service => service.Name == id)),
            _ => new { ApiVersion },
        };
        context.Response.Headers["Api-Version"] = ApiVersion;
        return context.Response.WriteAsJsonAsync(body, JsonSerializerOptions.Default);
    }

    private object ServiceOf(ServiceSpec service) =>
        new
        {
            ID = service.Name,
            Spec = new
            {
                service.Name,
                Labels = LabelsOf(service, service.Labels),
                EndpointSpec = new { Mode = "vip" },
            },
            Endpoint = new
            {
                VirtualIPs = service.Networks.Select(network => new
                {
                    NetworkID = network.Name,
                    Addr = PrefixOf(service),
                }),
            },
        };

    private object TaskOf(ServiceSpec service) =>
        new
        {
            ID = service.Name,
            Slot = 1,
            Status = new { State = "running" },
            NetworksAttachments = service.Networks.Select(network => new
            {
                Network = new { ID = network.Name },
                Addresses = new[] { PrefixOf(service) },
            }),
        };

    private object ContainerOf(ServiceSpec service)
    {
        var attachment = new { IPAddress = sample.AddressOf(service.Name).ToString() };
        return new
        {
            Id = service.Name,
            Name = $"/{service.Name}.1.task",
            State = new { Running = true, Status = "running" },
            Config = new { Labels = LabelsOf(service, service.Container.Labels) },
            NetworkSettings = new
            {
                Networks = service.Networks.ToDictionary(static network => network.Name, _ => attachment),
                Ports = Sample.PortsOf(service).ToDictionary(static port => port, static _ => (object?)null),
            },
        };
    }

    private string PrefixOf(ServiceSpec service) => $"{sample.AddressOf(service.Name)}/24";

    private Dictionary<string, string> LabelsOf(ServiceSpec service, Labels labels) =>
        labels
            .With("com.docker.stack.namespace", sample.Stacks.First(stack => stack.Services.Contains(service)).Name)
            .Items.ToDictionary(static label => label.Key, label => _configuration.ForVersion3(label.Value));
}
