using Cluster.Agent.Runtime;
using Cluster.Agent.Standalone;
using Cluster.Api.Codec;
using Cluster.Api.V1;
using Cluster.Model.Volumes;
using Grpc.Core;
using static Cluster.Agent.Hosting.LocalRpcErrors;

namespace Cluster.Agent.Volumes;

/// <summary>Binds the volume service, so that any gRPC server can host it.</summary>
public static class VolumeServices
{
    /// <param name="volumes">The node's volume store.</param>
    /// <param name="containers">Owns the event stream, which also carries volume events.</param>
    /// <param name="services">Keeps the volumes of services from being pruned. Null if there can be no services.</param>
    public static ServerServiceDefinition Bind(IVolumeStore volumes, Standalone.StandaloneContainers containers, IServiceLookup? services = null) =>
        Api.V1.Volumes.BindService(new VolumeService(volumes, new VolumePruner(volumes, services), containers.Events));

    private sealed class VolumeService(IVolumeStore volumes, VolumePruner pruner, LocalEvents events) : Api.V1.Volumes.VolumesBase
    {
        public override Task<ListVolumesResponse> ListVolumes(ListVolumesRequest request, ServerCallContext context) => GuardAsync(async () =>
        {
            IReadOnlyList<VolumeInfo> all = await volumes.ListAsync(request.WithSize, context.CancellationToken);
            return new ListVolumesResponse { Volumes = { all.Select(ToProto) } };
        });

        public override Task<CreateVolumeResponse> CreateVolume(CreateVolumeRequest request, ServerCallContext context) => GuardAsync(async () =>
        {
            VolumeSettings settings = new(Labels.From(request.Labels), request.Storage?.ToModel());
            if (VolumeValidator.Validate(settings.Labels, settings.Storage) is { } error)
                throw new RuntimeException(error.Message, IsTemporary: false);
            bool isNew = (await volumes.ListAsync(withSize: false, context.CancellationToken)).All(volume => volume.Name != request.Name);
            await volumes.CreateAsync(request.Name, settings, context.CancellationToken);
            if (isNew) events.Tell(ObjectEvent.OfVolume("create", request.Name, settings.Labels));
            return new CreateVolumeResponse();
        });

        public override Task<RemoveVolumeResponse> RemoveVolume(RemoveVolumeRequest request, ServerCallContext context) => GuardAsync(async () =>
        {
            await volumes.RemoveAsync(request.Name, context.CancellationToken);
            TellGone(request.Name);
            return new RemoveVolumeResponse();
        });

        public override Task<PruneVolumesResponse> PruneVolumes(PruneVolumesRequest request, ServerCallContext context) => GuardAsync(async () =>
        {
            PruneVolumesResponse response = await pruner.PruneAsync(request, context.CancellationToken);
            TellGone([.. response.Names]);
            return response;
        });

        private void TellGone(params string[] names)
        {
            foreach (string name in names) events.Tell(ObjectEvent.OfVolume("destroy", name, Labels.Empty));
        }
    }

    internal static Volume ToProto(VolumeInfo volume)
    {
        Volume proto = new()
        {
            Name = volume.Name,
            Path = volume.Path,
            CreatedAtTicks = ClusterTime.FromUtc(volume.CreatedAt).Ticks,
            Containers = { volume.Containers },
            Labels = { volume.Settings.Labels.Items },
            Storage = volume.Settings.Storage?.ToProto(),
            Identity = volume.Identity.ToProto(),
        };
        if (volume.SizeBytes is { } size) proto.SizeBytes = size;
        return proto;
    }
}
