using Cluster.Client.Services;
using Cluster.Client.Stacks;
using Cluster.Model.Health;
using Cluster.Model.Objects;
using Grpc.Core;
using V1 = Cluster.Api.V1;

namespace Cluster.Cli.Stacks;

/// <summary>Waits for the leader's verdict on one release, and prints it. The tasks only feed the display.</summary>
internal sealed class ReleaseWaiter(DaemonConnection daemon, CliContext context, bool isQuiet)
{
    private readonly StackDisplay _display = new(context, isQuiet);

    /// <summary>Returns the advice to show after a failure, or null if none applies to the whole stack.</summary>
    public Func<Task<string?>>? Advise { get; init; }

    /// <summary>The names of the services in the file, for managers that do not record them. Null means all.</summary>
    public IReadOnlyCollection<string>? Names { get; init; }

    /// <summary>Gets the verdict.</summary>
    public StackResult? Result { get; init; }

    /// <param name="released">The stack as the deployment has left it.</param>
    /// <param name="timeout">Null means no timeout.</param>
    /// <exception cref="CliException">The release has failed or was superseded.</exception>
    public Task WaitAsync(V1.Stack released, TimeSpan? timeout, CancellationToken ct) =>
        WaitTimeout.WaitAsync(
            context,
            timeout,
            $"the operation: 'cluster stack ps {released.Name}' shows the progress",
            ending => WaitAsync(released, ending),
            ct
        );

    /// <summary>A service that is gone, or a manager that is, only ends the display.</summary>
    private static async Task<ServiceProgress?> TryFollowAsync(
        ServiceWaiter service,
        Func<ServiceProgress, bool> isOver,
        CancellationToken ct
    )
    {
        try
        {
            return await service.FollowAsync(isOver, ct);
        }
        catch (Exception e) when (e is RpcException or CliException or OperationCanceledException)
        {
            return null;
        }
    }

    /// <summary>Waits for rollbacks to end, and returns the error with the most helpful advice.</summary>
    private static async Task<string?> ExplainAsync(ServiceWaiter[] services, CancellationToken ct)
    {
        ServiceProgress?[] states = await Task.WhenAll(
            services.Select(one => TryFollowAsync(one, static now => now.Rollout.Stage != RolloutStage.RollingBack, ct))
        );
        ServiceProgress? failed = states
            .Where(static state => state is { Rollout.HasFailed: true })
            .MinBy(static state => state!.Rollout.Stage);
        return failed is null ? null : await services[Array.IndexOf(states, failed)].ExplainAsync(failed, ct);
    }

    private static async Task ReportSuccessAsync(ServiceWaiter service, CancellationToken ct)
    {
        if (await TryFollowAsync(service, static now => !now.HasStoppingTasks, ct) is { } last)
        {
            service.ReportSuccess(last);
        }
    }

    private async Task WaitAsync(V1.Stack released, CancellationToken ct)
    {
        StackRecord stack = released.ToModel();
        ServiceRecord[] members =
        [
            .. (await daemon.ListStackServicesAsync(released, ct))
                .Select(static row => row.Service.ToModel())
                .Where(static service =>
                    service is { Removing: false, Spec.Schedule: null, Job: null or { Run: > 0 } }
                ),
        ];
        if (stack.Release is not { Origin: not ReleaseOrigin.Unspecified } release)
        {
            await WaitWithoutVerdictAsync(stack, members, ct);
            Result?.Outcome = ReleaseState.Succeeded;
            return;
        }

        // The deployment has changed nothing.
        if (release.State == ReleaseState.Succeeded)
        {
            return;
        }

        ServiceWaiter[] services =
        [
            .. release
                .Targets.Where(target => members.Any(service => service.Id == target.ServiceId))
                .Select(target => WaiterOf(target, spec: null)),
        ];
        await ReportAsync(stack, await ShowUntilVerdictAsync(stack, services, ct), services, ct);
    }

    private async Task<StackRelease> ShowUntilVerdictAsync(
        StackRecord stack,
        ServiceWaiter[] services,
        CancellationToken ct
    )
    {
        using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(ct);
        Task showing = Task.WhenAll(services.Select(one => TryFollowAsync(one, static _ => false, ending.Token)));
        try
        {
            return await StackPolling.UntilAsync(
                daemon,
                stack,
                now => FindVerdictAsync(now, stack.Revision.Number, ct),
                ct
            );
        }
        finally
        {
            await ending.CancelAsync();
            await showing;
        }
    }

    private async Task<StackRelease?> FindVerdictAsync(StackRecord stack, int revision, CancellationToken ct) =>
        await StackPolling.ReleaseOfAsync(daemon, stack, revision, ct) is { State: not ReleaseState.Deploying } judged
            ? judged
            : null;

    private async Task ReportAsync(
        StackRecord stack,
        StackRelease verdict,
        ServiceWaiter[] services,
        CancellationToken ct
    )
    {
        Result?.Outcome = verdict.State;
        string subject = $"revision {stack.Revision.Number} of stack {stack.Name}";
        if (verdict.State == ReleaseState.Superseded)
        {
            string reason = verdict.Reason.Length > 0 ? verdict.Reason : "another deployment or a rollback began";
            throw new CliException($"{subject} was superseded: {reason}; see 'cluster stack history {stack.Name}'");
        }

        if (verdict.State == ReleaseState.Failed)
        {
            throw await FailureAsync($"{subject} failed: {await ExplainAsync(services, ct) ?? verdict.Reason}");
        }

        await Task.WhenAll(services.Select(service => ReportSuccessAsync(service, ct)));
        await daemon.WarnAsync(verdict.Warnings);
        if (!isQuiet)
        {
            await context.Error.WriteLineAsync($"{subject} succeeded");
        }
    }

    /// <summary>Below feature level 4 no targets are recorded, so the same rules are applied here to each service.</summary>
    private async Task WaitWithoutVerdictAsync(StackRecord stack, ServiceRecord[] members, CancellationToken ct)
    {
        using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(ct);
        Task[] waits =
        [
            .. members
                .Where(service => Names?.Contains(service.Spec.Name) != false)
                .Select(service => WaiterOf(TargetOf(service), service.Spec).WaitAsync(ending.Token)),
        ];
        try
        {
            await foreach (Task wait in Task.WhenEach(waits))
            {
                await wait;
            }
        }
        catch (CliException e)
        {
            Result?.Outcome = ReleaseState.Failed;
            throw await FailureAsync(e.Message);
        }
        finally
        {
            await ending.CancelAsync();
            await Task.WhenAll(waits).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        // A deployment without changes has an earlier one's revision, and is not to blame for rollbacks since.
        ReleaseTarget TargetOf(ServiceRecord service) =>
            stack.Release is { State: ReleaseState.Deploying }
                ? ReleaseTarget.Infer(service, stack.Revision.At)
                : ReleaseTarget.Of(service);
    }

    private ServiceWaiter WaiterOf(ReleaseTarget target, Model.Specs.ServiceSpec? spec) =>
        new(daemon, context, _display.AddService(), target.ServiceId.ToString(), new(target.Revision) { Spec = spec });

    private async Task<CliException> FailureAsync(string error) =>
        new(Advise is not null && await Advise() is { } advice ? $"{error}; {advice}" : error);
}
