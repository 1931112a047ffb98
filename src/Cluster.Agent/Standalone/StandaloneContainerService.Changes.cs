using Cluster.Api.Codec;
using Cluster.Api.Errors;
using Cluster.Api.V1;
using Cluster.Model.Parsing;
using Cluster.Model.Validation;
using Grpc.Core;
using static Cluster.Agent.Hosting.LocalAnswers;
using LocalContainerSpec = Cluster.Model.Specs.LocalContainerSpec;
using LocalRestart = Cluster.Model.Specs.LocalRestart;

namespace Cluster.Agent.Local;

/// <summary>Changes containers that go on running.</summary>
internal sealed partial class LocalContainerService
{
    public override Task<ContainerResponse> PauseContainer(PauseContainerRequest request, ServerCallContext context) => GuardAsync(async () =>
    {
        ContainerKeeper keeper = await FindAsync(request.Container, context);
        LocalContainer container = keeper.Container;
        string? obstacle = container.Status.State != LocalState.Running ? "not running"
            : container.Status.IsPaused != request.Resume ? request.Resume ? "not paused" : "already paused"
            : null;
        if (obstacle is not null) throw Refusal.FailedPrecondition($"Container {container.Name} is {obstacle}").ToRpcException();
        if (request.Resume) await containers.Runtime.ResumeAsync(container.Id, context.CancellationToken);
        else await containers.Runtime.PauseAsync(container.Id, context.CancellationToken);
        keeper.Change(now => now.Pause(!request.Resume));
        return Answer(keeper.Container);
    });

    /// <summary>The kernel first: what it does not take is not remembered.</summary>
    public override Task<ContainerResponse> UpdateContainer(UpdateContainerRequest request, ServerCallContext context) => GuardAsync(async () =>
    {
        ContainerKeeper keeper = await FindAsync(request.Container, context);
        LocalContainer container = keeper.Container;
        LocalContainerSpec spec = With(container.Spec, request);
        if (LocalContainerValidator.Validate(spec) is { } wrong) throw wrong.ToRpcException();
        if (container.Status.State == LocalState.Running && (spec.Resources, spec.Cgroup) != (container.Spec.Resources, container.Spec.Cgroup))
            await containers.Runtime.LimitAsync(container.Id, spec.Resources, spec.Cgroup, context.CancellationToken);
        keeper.Change(now => now with { Spec = With(now.Spec, request) });
        return Answer(keeper.Container);
    });

    private static LocalContainerSpec With(LocalContainerSpec spec, UpdateContainerRequest request)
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
            },
            Cgroup = request.Cgroup?.ToModel().Over(spec.Cgroup) ?? spec.Cgroup,
            Restart = restart,
            RestartAttempts = request.HasRestart ? request.RestartAttempts : spec.RestartAttempts,
        };
    }
}
