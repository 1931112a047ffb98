using Cluster.Api.Codec;
using Cluster.Api.Errors;
using Cluster.Api.V1;
using Cluster.Model.Parsing;
using Cluster.Model.Validation;
using Grpc.Core;
using static Cluster.Agent.Hosting.LocalRpcErrors;
using LocalRestart = Cluster.Model.Specs.LocalRestart;

namespace Cluster.Agent.Standalone;

/// <summary>The calls that change a container without stopping it.</summary>
internal sealed partial class StandaloneContainerService
{
    public override Task<ContainerResponse> PauseContainer(PauseContainerRequest request, ServerCallContext context) => GuardAsync(async () =>
    {
        ContainerController controller = await FindAsync(request.Container, context);
        StandaloneContainer container = controller.Container;
        string? obstacle = container.Status.State != LocalState.Running ? "not running"
            : container.Status.IsPaused != request.Resume ? request.Resume ? "not paused" : "already paused"
            : null;
        if (obstacle is not null) throw ClusterError.FailedPrecondition($"Container {container.Name} is {obstacle}").ToRpcException();
        if (request.Resume) await containers.Runtime.ResumeAsync(container.Id, context.CancellationToken);
        else await containers.Runtime.PauseAsync(container.Id, context.CancellationToken);
        controller.Change(now => now.Pause(!request.Resume));
        return Answer(controller.Container);
    });

    /// <summary>Updates the kernel first, so that limits which it rejects are not stored.</summary>
    public override Task<ContainerResponse> UpdateContainer(UpdateContainerRequest request, ServerCallContext context) => GuardAsync(async () =>
    {
        ContainerController controller = await FindAsync(request.Container, context);
        StandaloneContainer container = controller.Container;
        StandaloneSpec spec = With(container.Spec, request);
        if (StandaloneSpecValidator.Validate(spec) is { } wrong) throw wrong.ToRpcException();
        if (container.Status.State == LocalState.Running && spec.Resources != container.Spec.Resources)
            await containers.Runtime.LimitAsync(container.Id, spec.Resources, context.CancellationToken);
        controller.Change(now => now with { Spec = With(now.Spec, request) });
        return Answer(controller.Container);
    });

    private static StandaloneSpec With(StandaloneSpec spec, UpdateContainerRequest request)
    {
        Model.Specs.Resources limits = spec.Resources.Limits, kept = spec.Resources.Reservations;
        long memory = request.HasMemoryBytes ? request.MemoryBytes : limits.MemoryBytes;
        LocalRestart restart = request.HasRestart ? request.Restart.ToModel() : spec.Restart;
        return spec with
        {
            Resources = spec.Resources with
            {
                Limits = new Model.Specs.Resources(
                    request.HasNanoCpus ? request.NanoCpus : limits.NanoCpus, memory),
                Reservations = request.HasMemoryReservationBytes ? kept with { MemoryBytes = request.MemoryReservationBytes } : kept,
                SwapBytes = request.HasMemoryAndSwapBytes ? SwapSize.Beyond(request.MemoryAndSwapBytes, memory).OrThrow() : spec.Resources.SwapBytes,
                PidsLimit = request.HasPidsLimit ? request.PidsLimit : spec.Resources.PidsLimit,
                Cgroup = request.Cgroup?.ToModel().Over(spec.Resources.Cgroup) ?? spec.Resources.Cgroup,
            },
            Restart = restart,
            RestartAttempts = request.HasRestart ? request.RestartAttempts : spec.RestartAttempts,
        };
    }
}
