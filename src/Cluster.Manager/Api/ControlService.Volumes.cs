using Cluster.Api.Codec;
using Cluster.Api.Errors;
using Cluster.Api.V1;
using Cluster.Control.Api;
using Cluster.Control.Volumes;
using Cluster.Store;
using Grpc.Core;
using VolumeHealth = Cluster.Control.Volumes.VolumeHealth;
using VolumeRecord = Cluster.Model.Volumes.VolumeRecord;

namespace Cluster.Manager.Api;

/// <summary>The calls for local volumes that have copies or are moving.</summary>
internal sealed partial class ControlService
{
    private const int ReportAttempts = 20;

    private static readonly TimeSpan ReportPollPeriod = TimeSpan.FromMilliseconds(250);

    /// <summary>Knows what the leader has heard from the nodes.</summary>
    public required Dispatcher.NodeReports Reports { private get; init; }

    public required Volumes.VolumeReportWaiter VolumeReports { private get; init; }

    public override Task<ListManagedVolumesResponse> ListManagedVolumes(
        ListManagedVolumesRequest request, ServerCallContext context) =>
        Replies.Of(async () =>
        {
            StoreSnapshot view = await control.ReadForUserAsync(context.CancellationToken);
            NodeId node = FindHome(view, request.Node);
            VolumeRecord[] volumes =
            [
                .. view.Volumes.Where(volume => !volume.IsDeleted && (node.IsNone || volume.NodeId == node)
                        && (request.Name.Length == 0 || volume.Name == request.Name)
                        && (request.Service.Length == 0
                        || VolumeTexts.ServicesOf(view, volume).Contains(request.Service)))
                    .OrderBy(static volume => volume.Name, StringComparer.Ordinal),
            ];
            return await control.AskAsync(
                () => new ListManagedVolumesResponse { Volumes = { volumes.Select(volume => Describe(view, volume)) } },
                context.CancellationToken);
        });

    public override Task<UpdateManagedVolumeResponse> UpdateManagedVolume(
        UpdateManagedVolumeRequest request, ServerCallContext context) =>
        Replies.Of(async () => new UpdateManagedVolumeResponse
        {
            Volume = await ChangeReportedVolumeAsync(request.Name, request.Node, context, (tx, node) => VolumeCommands.Update(
                tx, request.Name, node, request.HasCopies ? request.Copies : null,
                request.HasEveryTicks ? new TimeSpan(request.EveryTicks) : null, request.Created)),
        });

    public override Task<MoveManagedVolumeResponse> MoveManagedVolume(
        MoveManagedVolumeRequest request, ServerCallContext context) =>
        Replies.Of(async () =>
        {
            NodeId target = Lookup.Node(await control.ReadForUserAsync(context.CancellationToken), request.TargetNode, self)
                .OrThrow().Id;
            return new MoveManagedVolumeResponse
            {
                Volume = await ChangeReportedVolumeAsync(
                    request.Name, request.Node, context, (tx, node) => VolumeCommands.Move(tx, request.Name, node, target)),
            };
        });

    public override Task<RemoveManagedVolumeResponse> RemoveManagedVolume(
        RemoveManagedVolumeRequest request, ServerCallContext context) =>
        Replies.Of(async () =>
        {
            await ChangeVolumeAsync(request.Node, context, (tx, node) => VolumeCommands.Remove(tx, request.Name, node));
            return new RemoveManagedVolumeResponse();
        });

    public override Task<AdoptVolumeResponse> AdoptVolume(AdoptVolumeRequest request, ServerCallContext context) =>
        Replies.Of(async () =>
        {
            CancellationToken ct = context.CancellationToken;
            StoreSnapshot view = await control.ReadForUserAsync(ct);
            NodeId node = Lookup.Node(view, request.Node, self).OrThrow().Id;

            // The caller may have just restored the volume.
            for (int attempt = 0; attempt < ReportAttempts && !VolumeAdoption.IsReported(view, request.Name, node); attempt++)
            {
                await System.Threading.Tasks.Task.Delay(ReportPollPeriod, timeProvider, ct);
                view = await control.ReadForUserAsync(ct);
            }

            Result<IReadOnlyList<string>> services =
                await control.SubmitAsync(ActorOf(context), tx => VolumeAdoption.Adopt(tx, request.Name, node, request.FormerNode), ct);
            return new AdoptVolumeResponse { Services = { services.OrThrow() } };
        });

    /// <summary>Checks a refusal with the nodes: the caller may have just created the volume, or removed another of its name.</summary>
    private async Task<ManagedVolume> ChangeReportedVolumeAsync(
        string name, string node, ServerCallContext context, Func<WorkingTransaction, NodeId, Result<VolumeRecord>> change)
    {
        StoreSnapshot before = control.Committed.Current;
        try
        {
            return await ChangeVolumeAsync(node, context, change);
        }
        catch (RpcException e) when (e.StatusCode is StatusCode.NotFound or StatusCode.FailedPrecondition)
        {
            if (!await VolumeReports.WasOutdatedAsync(before, name, context.CancellationToken)) throw;
            return await ChangeVolumeAsync(node, context, change);
        }
    }

    private async Task<ManagedVolume> ChangeVolumeAsync(
        string node, ServerCallContext context, Func<WorkingTransaction, NodeId, Result<VolumeRecord>> change)
    {
        NodeId home = FindHome(await control.ReadForUserAsync(context.CancellationToken), node);
        return (await control.SubmitAsync(ActorOf(context), tx => change(tx, home), context.CancellationToken))
            .OrThrow().ToProto();
    }

    /// <summary>A volume keeps the name and id of a home that was removed.</summary>
    private NodeId FindHome(StoreView view, string node) => node.Length == 0 ? default
        : view.Volumes.FirstOrDefault(volume => view.GetNode(volume.NodeId) is null
            && (volume.NodeName == node || volume.NodeId.ToString() == node))?.NodeId
            ?? Lookup.Node(view, node, self).OrThrow().Id;

    private ManagedVolumeState Describe(StoreView view, VolumeRecord stored)
    {
        VolumeSupervisor heard = Reports.Volumes;
        VolumeRecord volume = heard.WithCopies(stored);
        VolumeHealth health = heard.HealthOf(view, stored, control.Core.Now);
        ManagedVolumeState state = new()
        {
            Volume = volume.ToProto(),
            NodeNames = { [volume.NodeId.ToString()] = volume.NodeName },
            Services = { VolumeTexts.ServicesOf(view, volume) },
            Progress = VolumeTexts.Progress(view, volume, heard.StatusOf(volume.Id, volume.Move?.Target ?? default)),
            Copies = VolumeTexts.Copies(view, health),
            Health = ToProto(health),
            Loss = volume.Loss is { } loss ? VolumeTexts.Of(loss) : "",
        };
        foreach (NodeId holder in volume.Holders.Select(static holder => holder.NodeId))
            state.NodeNames[holder.ToString()] = VolumeTexts.NameOf(view, holder);
        return state;
    }

    private static V1.VolumeHealth ToProto(VolumeHealth health)
    {
        V1.VolumeHealth proto = new() { CurrentCopies = health.CurrentCopies };
        foreach (var replica in health.Replicas)
        {
            V1.ReplicaHealth one = new() { NodeId = replica.NodeId.ToString(), State = (V1.ReplicaState)replica.State, Reason = replica.Reason };
            if (replica.Age is { } age) one.AgeTicks = age.Ticks;
            proto.Replicas.Add(one);
        }

        return proto;
    }
}
