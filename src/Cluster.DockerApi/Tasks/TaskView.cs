using System.Text.Json;
using Cluster.Api.V1;
using Cluster.DockerApi.Services;
using Cluster.Model.Hashing;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Grpc.Core;
using ServiceMode = Cluster.Model.States.ServiceMode;
using TaskTemplate = Cluster.Model.Objects.TaskTemplate;

namespace Cluster.DockerApi.Tasks;

/// <summary>Holds the data needed to show tasks as Docker does: their services, networks and templates.</summary>
internal sealed class TaskView
{
    private readonly NodeConnection _node;
    private readonly Dictionary<NetworkId, NetworkRecord> _networks;
    private readonly Dictionary<TemplateId, TaskTemplate> _templates = [];
    private readonly Dictionary<TemplateId, JsonElement> _specs = [];

    private TaskView(NodeConnection node, IEnumerable<ServiceRecord> services, IEnumerable<NetworkRecord> networks)
    {
        _node = node;
        _networks = networks.ToDictionary(network => network.Id);
        Services = services.ToDictionary(service => service.Id);
    }

    /// <summary>Includes services that are being removed.</summary>
    public IReadOnlyDictionary<ServiceId, ServiceRecord> Services { get; }

    /// <param name="node">The node to ask.</param>
    /// <param name="services">Names, ids or id prefixes. Null means all services.</param>
    /// <param name="ct">Cancels the call.</param>
    public static async Task<TaskView> ReadAsync(NodeConnection node, IReadOnlyList<string>? services, CancellationToken ct)
    {
        IEnumerable<Service> wanted = services is null
            ? (await node.ListServicesAsync(ct)).Select(static row => row.Service)
            : (await Task.WhenAll(services.Select(name => FindAsync(node, name, ct)))).OfType<Service>().DistinctBy(static service => service.Id);
        return new TaskView(node, wanted.Select(static service => service.ToModel()), await node.ListNetworksAsync(ct));
    }

    private static async Task<Service?> FindAsync(NodeConnection node, string name, CancellationToken ct)
    {
        try
        {
            return (await node.Control.GetServiceAsync(new GetServiceRequest { Service = name }, node.Soon(ct))).Service;
        }
        catch (RpcException e) when (e.StatusCode is StatusCode.NotFound or StatusCode.InvalidArgument)
        {
            return null; // a filter that nothing fits
        }
    }

    /// <summary>Returns null if the task has been deleted in the meantime, as old tasks can be at any time.</summary>
    public async Task<JsonObject?> ShowAsync(TaskRecord task, ApiVersion version, CancellationToken ct)
    {
        if (await TemplateOfAsync(task, ct) is not { } template) return null;
        JsonObject json = TaskJson.Of(task, template: null);
        json["Spec"] = JsonObject.Create(SpecOf(task.Template, template, version));
        JsonArray attachments = [];
        foreach (Model.Objects.AttachedAddress address in task.Addresses)
            if (_networks.GetValueOrDefault(address.NetworkId) is { } network) attachments.Add((JsonNode)NetworkJson.Attachment(network, address));
        json["NetworksAttachments"] = attachments;
        if (Services.GetValueOrDefault(task.ServiceId) is { Job: { } job } service)
        {
            if (job.Includes(task)) json["JobIteration"] = new JsonObject { ["Index"] = job.Run };
            if (service.Spec.Mode == ServiceMode.ReplicatedJob) json["Slot"] = task.Slot - 1; // Docker counts the slots of jobs from 0
        }

        return json;
    }

    /// <summary>Many tasks share one template, and it makes up most of a task's JSON.</summary>
    private JsonElement SpecOf(TemplateId id, TaskTemplate template, ApiVersion version)
    {
        if (_specs.TryGetValue(id, out JsonElement known)) return known;
        JsonObject spec = TaskJson.SpecOf(template);
        ServiceView.CompleteTemplate(spec);
        FieldHistory.HideInTemplate(spec, version);
        return _specs[id] = JsonElement.Parse(JsonText.Compact(spec));
    }

    /// <summary>The template is usually the service's. An older one is fetched once.</summary>
    public async Task<TaskTemplate?> TemplateOfAsync(TaskRecord task, CancellationToken ct)
    {
        if (_templates.TryGetValue(task.Template, out TaskTemplate? known)) return known;
        if (Services.GetValueOrDefault(task.ServiceId) is { } service && service.Template == task.Template)
            return _templates[task.Template] = TaskTemplates.From(service.Spec);
        try
        {
            GetTaskRequest request = new() { Task = task.Id.ToString() };
            if ((await _node.Control.GetTaskAsync(request, _node.Soon(ct))).Template is not { } template) return null;
            return _templates[task.Template] = template.ToModel();
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.NotFound)
        {
            return null;
        }
    }
}
