using Cluster.Control.Api;
using Cluster.Model.Validation;

namespace Cluster.Control.Releases;

/// <summary>
/// Makes releases of changes to single services of a stack. Docker's client deploys a stack that way. Any other update
/// is a release only if it replaces a target that has not succeeded; otherwise it belongs to the current revision.
/// </summary>
public static class ServiceReleases
{
    /// <summary>Docker's client asks a registry before each service. Its changes share a release until it pauses this long.</summary>
    private static readonly TimeSpan DockerPause = TimeSpan.FromSeconds(10);

    /// <summary>Runs a command that creates, updates or removes a service.</summary>
    /// <param name="spec">The service's new spec, or for a removal its last one.</param>
    public static Result<T> Record<T>(
        WorkingTransaction transaction,
        ServiceSpec? spec,
        bool isDocker,
        IIdSource ids,
        Func<Result<T>> command
    )
    {
        if (spec?.Labels.Get(StackRecord.Label) is not { } name || !Applies(transaction, name, spec.Name, isDocker))
        {
            return command();
        }

        StackRecord? stack = transaction.FindStackByName(name);
        ServiceRecord? before = transaction.FindServiceByName(spec.Name);
        bool joins = isDocker && IsOpenFor(transaction, stack, spec.Name);
        Revision? former =
            joins || stack is null or { AwaitsFirstDeployment: true }
                ? null
                : StackReleases.Close(transaction, stack, transaction.Now);
        Result<T> result = command();
        ServiceRecord? after = transaction.FindServiceByName(spec.Name);
        StackAction? action = ActionOf(before, after);
        if (!result.IsOk || (action is null && !joins))
        {
            return result;
        }

        stack ??= new()
        {
            Id = new(ids.Next()),
            Name = name,
            Revision = RevisionStamps.Of(transaction, 0),
        };
        if (!joins)
        {
            stack = Begin(
                transaction,
                stack,
                former,
                spec.Name,
                isDocker ? ReleaseOrigin.Docker : ReleaseOrigin.Repair
            );
        }

        StackRelease release = action is { } done ? WithChange(stack.Release!, done, spec.Name, after) : stack.Release!;
        transaction.Put(
            stack with
            {
                Release = release with { OpenUntil = isDocker ? transaction.Now + DockerPause : default },
            }
        );
        return result;
    }

    private static bool Applies(StoreView view, string stack, string service, bool isDocker) =>
        view.FindStackByName(stack) switch
        {
            _ when view.Cluster is not { FeatureLevel: >= FeatureLevels.Fourth } => false,
            { Removing: true } or { IsLocked: true } => false,
            _ when isDocker => StackSpecValidator.Name(stack) is null,
            { Release: { State: not ReleaseState.Succeeded } release } => release.Targets.Any(one =>
                one.Name == service
            ),
            _ => false,
        };

    /// <summary>Scaling and restarts make no release, because tools repeat them often.</summary>
    private static StackAction? ActionOf(ServiceRecord? before, ServiceRecord? after) =>
        (before, after) switch
        {
            (null, null) => null,
            (null, _) => StackAction.Created,
            (_, null) => StackAction.Removed,
            _ => RolloutGoal.IsSameVersion(before.Spec, after.Spec) ? null : StackAction.Updated,
        };

    /// <summary>One deployment changes each service once.</summary>
    private static bool IsOpenFor(WorkingTransaction transaction, StackRecord? stack, string service) =>
        stack?.Release is { State: ReleaseState.Deploying } release
        && transaction.Now < release.OpenUntil
        && stack.Revision.By == transaction.Actor
        && release.Changes.All(change => change.Name != service);

    private static StackRecord Begin(
        WorkingTransaction transaction,
        StackRecord stack,
        Revision? former,
        string service,
        ReleaseOrigin origin
    )
    {
        DeclaredObjects declared = StackDeclarations.Of(transaction, stack);
        ServiceId[] unfinished = ReleaseTargets.Unfinished(transaction, stack, former);
        if (former is not null)
        {
            RevisionHistory.Keep(transaction, former, new TransactionWriter(transaction));
        }

        IEnumerable<ServiceRecord> services = ReleaseTargets.ServicesInFile(transaction, stack);
        return stack with
        {
            Revision = RevisionStamps.Of(transaction, stack.Revision.Number + 1),
            Declared = declared,
            Release = new()
            {
                Origin = origin,
                Targets = ReleaseTargets.Select(transaction, services, [service], unfinished),
            },
        };
    }

    /// <param name="service">Null if it was removed.</param>
    private static StackRelease WithChange(
        StackRelease release,
        StackAction action,
        string name,
        ServiceRecord? service
    )
    {
        ServiceRecord[] added = service is null ? [] : [service];
        IEnumerable<ReleaseTarget> targets = release
            .Targets.Where(one => one.Name != name)
            .Concat(added.Select(ReleaseTarget.Of));
        IEnumerable<string> images = release.Images.Union(added.Select(static one => one.Spec.Container.Image));
        return release with
        {
            Targets = [.. targets.OrderBy(static one => one.Name, StringComparer.Ordinal)],
            Images = [.. images.Take(StackRelease.MaxImages)],
            Changes = [.. release.Changes, new(action.ToString(), nameof(StackMember.Service), name)],
        };
    }
}
