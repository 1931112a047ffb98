using System.Text.Json;
using Cluster.Api.V1;
using Cluster.Client.Ssh;
using Google.Protobuf;
using Grpc.Core;

namespace Cluster.Setup.Maintenance;

/// <summary>
/// How many tasks each service must have again after the restart of a node. From just before a restart until the
/// services have recovered, it is stored in a config, so the next command does not take the damage for normal. Only the
/// owner of the <see cref="MaintenanceLock"/> uses it.
/// </summary>
internal sealed class HealthBaseline(CliContext context, ManagerPool managers, RestartGuard guard)
{
    public const string ConfigName = Model.Problems.MaintenanceMarks.BaselineConfig;
    public const string AcceptFlag = "--accept-degraded";

    private const string NodeLabel = Model.Problems.MaintenanceMarks.NodeLabel;

    private StoredFile? _stored;

    public IReadOnlyList<ServiceState> Services { get; private set; } = [];

    /// <summary>The id of the node after whose restart the services have not been seen to recover, or null.</summary>
    public string? UnfinishedNode => _stored?.Labels.GetValueOrDefault(NodeLabel, "");

    /// <summary>Reads the services, and what an earlier command has left unless the user accepts its damage.</summary>
    public async Task LoadAsync(CancellationToken ct)
    {
        _stored = await FindAsync(ct);
        if (guard.AcceptsDegraded)
        {
            await ClearAsync(ct);
        }

        Dictionary<string, int> earlier = _stored is null ? [] : Parse(_stored);
        ClusterState now = await guard.ReadAsync(ct);
        Services =
        [
            .. now.Services.Select(service =>
                service with
                {
                    Running = Math.Max(service.Running, earlier.GetValueOrDefault(service.Id)),
                }
            ),
        ];
    }

    /// <summary>Call it before anything is done to the node. The unfinished node itself may need that to recover.</summary>
    public async Task BeginAsync(string nodeId, CancellationToken ct)
    {
        if (UnfinishedNode == nodeId)
        {
            return;
        }

        await WaitForEarlierAsync(ct);
        JsonObject running = [];
        foreach (ServiceState service in Services)
        {
            running[service.Id] = service.Running;
        }

        FileSpec spec = new()
        {
            Kind = FileKind.Config,
            Name = ConfigName,
            Labels = { [NodeLabel] = nodeId },
            Content = ByteString.CopyFromUtf8(running.ToJsonString()),
        };
        CreateFileRequest request = new() { RequestId = NewRequestId(), Spec = spec };
        _stored = (
            await managers.CallAsync((manager, soon) => manager.Control.CreateFileAsync(request, soon), ct)
        ).File;
    }

    /// <summary>Waits until the services and the node have recovered from the restart that an earlier command left unfinished.</summary>
    public async Task WaitForEarlierAsync(CancellationToken ct)
    {
        if (_stored is null)
        {
            return;
        }

        string? worse = await guard.Polling.TryUntilAsync(
            async () => RestartRules.FindWorseService(Services, (await ClusterState.ReadAsync(managers, ct)).Services),
            ct
        );
        if (worse is not null)
        {
            throw new CliException(
                $"the services have not recovered from an earlier upgrade or reboot ({AcceptFlag} continues anyway): {worse}"
            );
        }

        // A node that was lost or removed meanwhile has no tasks that could fail.
        ClusterState state = await guard.ReadAsync(ct);
        if (state.Nodes.FirstOrDefault(node => node.Id == UnfinishedNode) is { Status.State: NodeState.Ready } earlier)
        {
            await guard.WaitUntilCheckedAsync(earlier.Id, host: null, ct);
        }

        await ClearAsync(ct);
    }

    /// <summary>Call it when the services have recovered.</summary>
    public async Task ClearAsync(CancellationToken ct)
    {
        if (_stored is null)
        {
            return;
        }

        RemoveFileRequest request = new()
        {
            RequestId = NewRequestId(),
            Kind = FileKind.Config,
            FileId = _stored.Id,
        };
        try
        {
            await managers.CallAsync((manager, soon) => manager.Control.RemoveFileAsync(request, soon), ct);
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.NotFound)
        {
            // Somebody has removed it by hand.
        }

        _stored = null;
    }

    /// <summary>Returns the running tasks by service id.</summary>
    private static Dictionary<string, int> Parse(StoredFile stored)
    {
        try
        {
            using JsonDocument json = JsonDocument.Parse(stored.Content.Memory);
            return json
                .RootElement.EnumerateObject()
                .ToDictionary(static one => one.Name, static one => one.Value.GetInt32());
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException or FormatException)
        {
            throw new CliException($"the config {ConfigName} cannot be read: {AcceptFlag} discards it");
        }
    }

    private async Task<StoredFile?> FindAsync(CancellationToken ct)
    {
        GetFileRequest request = new() { Kind = FileKind.Config, File = ConfigName };
        try
        {
            return (await managers.CallAsync((manager, soon) => manager.Control.GetFileAsync(request, soon), ct)).File;
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.NotFound)
        {
            return null;
        }
    }

    private string NewRequestId() => new Model.Ids.RequestId(context.Ids.Next()).ToString();
}
