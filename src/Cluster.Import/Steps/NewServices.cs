using Cluster.Api.V1;
using Cluster.Client.Services;
using Cluster.Import.Progress;
using Cluster.Traefik;
using Grpc.Core;
using StackSpec = Cluster.Model.Specs.StackSpec;
using TaskState = Cluster.Model.States.TaskState;

namespace Cluster.Import.Steps;

/// <summary>Starts the services of an import in the cluster, and removes them again. Both can be repeated.</summary>
internal sealed class NewServices(ImportSession session, ImportRecord record)
{
    private readonly DaemonConnection _daemon = session.Daemon;

    public static Task<DeployStackResponse> DeployAsync(
        DaemonConnection daemon,
        StackSpec spec,
        bool isDryRun,
        CancellationToken ct
    ) =>
        daemon.ChangeAsync(
            id =>
                daemon.Control.DeployStackAsync(
                    new()
                    {
                        RequestId = id,
                        Spec = spec.ToProto(),
                        DryRun = isDryRun,
                        IsImport = true,
                    },
                    daemon.Soon(ct)
                ),
            ct
        );

    /// <summary>Fails if a service could start without its data, because the scheduler does not know where that is.</summary>
    public Task WaitForVolumesAsync(CancellationToken ct) =>
        session.Polling.UntilAsync(
            async () =>
            {
                List<Node> nodes = await _daemon.ListNodesAsync(ct);
                ImportedVolume? unknown = record.Volumes.FirstOrDefault(copy =>
                    !nodes.Exists(node =>
                        node.Spec.Name == copy.Node && node.ToModel().Description.Inventory.Has(copy.Name)
                    )
                );
                return unknown is null ? null : $"{unknown} is missing, or its node has not reported it";
            },
            ct
        );

    public async Task StartAsync(CancellationToken ct)
    {
        string[] present = [.. (await ListAsync(ct)).Select(static service => service.Spec.Name)];
        foreach (Deployment deployment in record.Deployments)
        {
            StackSpec spec = deployment.ToSpec();
            if (spec.Services.Any(service => present.Contains(service.Name)))
            {
                // An earlier run has deployed it, and the user may have corrected it since.
                continue;
            }

            await WaitForVolumesAsync(ct);
            if (deployment.IsStack)
            {
                await DeployAsync(_daemon, spec, isDryRun: false, ct);
                continue;
            }

            foreach (ServiceSpec service in spec.ToProto().Services)
            {
                await _daemon.ChangeAsync(
                    id =>
                        _daemon.Control.CreateServiceAsync(
                            new()
                            {
                                RequestId = id,
                                Spec = service,
                                IsImport = true,
                            },
                            _daemon.Soon(ct)
                        ),
                    ct
                );
            }
        }
    }

    /// <summary>Replaces the tasks that an earlier run has left failing, whose restart delay may have grown to minutes.</summary>
    public async Task RetryAsync(CancellationToken ct)
    {
        foreach (Service service in await ListAsync(ct))
        {
            if (ResumeRules.NeedsRetry(service.Spec.ToModel(), await _daemon.ListTasksAsync(service.Id, "", ct)))
            {
                await session.PrintAsync(
                    $"  service {service.Spec.Name} has failed, and is restarted without its delay"
                );
                await ServiceChange.UpdateAsync(
                    _daemon,
                    service.Id,
                    static spec => spec with { ForceUpdate = spec.ForceUpdate + 1 },
                    ct
                );
            }
        }
    }

    public async Task WaitAsync(CancellationToken ct)
    {
        Service[] services = await ListAsync(ct);
        await ServiceWaiter.WaitAsync(_daemon, session.Context, isQuiet: false, services, session.Options.Timeout, ct);
        await ClosedPorts.WarnAsync(
            _daemon,
            session.Context,
            [.. services.Select(static service => service.ToModel())],
            ct
        );
    }

    /// <summary>Returns the ids of the nodes on which their containers may be running.</summary>
    public async Task<HashSet<string>> FindNodesAsync(CancellationToken ct)
    {
        HashSet<string> nodes = [];
        foreach (Service service in await ListAsync(ct))
        {
            nodes.UnionWith(
                (await _daemon.ListTasksAsync(service.Id, "", ct))
                    .Where(static task => task.Status.State is < TaskState.Complete or TaskState.Orphaned)
                    .Select(static task => task.NodeId.ToString())
            );
        }

        return nodes;
    }

    /// <summary>The managers remove a service without waiting for its tasks on nodes that are down.</summary>
    public async Task RequireReadyAsync(HashSet<string> nodeIds, CancellationToken ct)
    {
        List<Node> nodes = await _daemon.ListNodesAsync(ct);
        if (nodes.Find(node => nodeIds.Contains(node.Id) && node.Status.State != NodeState.Ready) is { } down)
        {
            throw new CliException($"node {down.Spec.Name} has a task and is down");
        }
    }

    /// <summary>Returns when their containers are gone. Volumes stay.</summary>
    public async Task RemoveAsync(CancellationToken ct)
    {
        HashSet<string> nodes = await FindNodesAsync(ct);

        // The managers keep a stack whose networks or secrets others use. Its services then go one by one, and a
        // Traefik only after those that it protects.
        await TryRemoveStacksAsync(ct);
        IEnumerable<Service> remaining = (await ListAsync(ct)).Where(static service => !service.Removing);
        foreach (
            Service service in remaining.OrderBy(static service =>
                TraefikService.ConfiguresRoutes(service.Spec.ToModel())
            )
        )
        {
            await _daemon.ChangeAsync(
                id =>
                    _daemon.Control.RemoveServiceAsync(
                        new() { RequestId = id, ServiceId = service.Id },
                        _daemon.Soon(ct)
                    ),
                ct
            );
        }

        await _daemon.WarnAsync(await TryRemoveStacksAsync(ct));
        await session.Polling.UntilAsync(
            async () =>
                await ListAsync(ct) is [var left, ..] ? $"the new service {left.Spec.Name} has not stopped" : null,
            ct
        );
        await RequireReadyAsync(nodes, ct);
    }

    /// <summary>Returns the managers' reasons for keeping some.</summary>
    private async Task<List<string>> TryRemoveStacksAsync(CancellationToken ct)
    {
        List<string> refusals = [];
        foreach (Stack stack in (await ListStacksAsync(ct)).Where(static stack => !stack.Removing))
        {
            try
            {
                await _daemon.ChangeAsync(
                    id =>
                        _daemon.Control.RemoveStackAsync(
                            new() { RequestId = id, StackId = stack.Id },
                            _daemon.Soon(ct)
                        ),
                    ct
                );
            }
            catch (RpcException e) when (e.StatusCode == StatusCode.FailedPrecondition)
            {
                refusals.Add(RpcErrorText.Of(e));
            }
        }

        return refusals;
    }

    private async Task<Service[]> ListAsync(CancellationToken ct) =>
        [
            .. (await _daemon.ListServicesAsync(ct))
                .Select(static row => row.Service)
                .Where(service => record.Services.Contains(service.Spec.Name)),
        ];

    private async Task<IEnumerable<Stack>> ListStacksAsync(CancellationToken ct)
    {
        IEnumerable<string> names = record
            .Deployments.Where(static one => one.IsStack)
            .Select(static one => one.ToSpec().Name);
        return (await _daemon.ListStacksAsync(ct))
            .Select(static row => row.Stack)
            .IntersectBy(names, static stack => stack.Name);
    }
}
