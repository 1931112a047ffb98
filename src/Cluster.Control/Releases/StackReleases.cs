using Cluster.Control.Api;
using Cluster.Control.Orchestrator;
using Cluster.Control.StackSnapshots;
using Cluster.Model.Validation;

namespace Cluster.Control.Releases;

/// <summary>Begins and closes the releases of a stack, and decides which of them a rollback restores.</summary>
public static class StackReleases
{
    /// <summary>
    /// Returns the latest earlier revision that worked. Revisions without a recorded outcome, which earlier versions
    /// stored, are assumed to have worked. If none did, it is the latest one that is not known to have failed.
    /// Revisions that a rollback with data has undone do not count.
    /// </summary>
    public static Revision? FindRollbackTarget(StoreView view, StackRecord stack)
    {
        Revision[] earlier =
        [
            .. view.RevisionsOf(stack.Id.Value).Where(one => !SnapshotHistory.IsUndone(view, stack, one.Key.Number)),
        ];
        return earlier.LastOrDefault(HasWorked)
            ?? earlier.LastOrDefault(static revision => revision.Release?.State != ReleaseState.Failed);
    }

    internal static bool HasWorked(Revision revision) => revision.Release is null or { State: ReleaseState.Succeeded };

    /// <summary>Returns the stack's current revision as the history keeps it when another deployment begins.</summary>
    internal static Revision Close(StoreView view, StackRecord stack, ClusterTime now)
    {
        Revision revision = RevisionHistory.Present(view, stack);
        if (stack.Release is not { } release)
        {
            return revision;
        }

        if (release.State == ReleaseState.Deploying)
        {
            ReleaseVerdict verdict = ReleaseJudge.Judge(view, stack, now);
            release = WithVerdict(
                view,
                stack,
                verdict.State == ReleaseState.Deploying ? new(ReleaseState.Superseded) : verdict
            );
        }

        if (release.State != ReleaseState.Succeeded)
        {
            return revision with { Release = release };
        }

        return revision with
        {
            Release = release,
            Services = revision.Services.Select(spec => LastWorkingSpec(view, spec)).ToValueList(),
        };
    }

    /// <summary>Returns the stack's latest release with its verdict, which is final.</summary>
    internal static StackRelease WithVerdict(StoreView view, StackRecord stack, ReleaseVerdict verdict)
    {
        StackRelease release = stack.Release!;
        bool warns = verdict.State == ReleaseState.Succeeded && release.Origin != ReleaseOrigin.Unspecified;
        return release with
        {
            State = verdict.State,
            Reason = verdict.Reason,
            Warnings = warns ? ReleaseJudge.WarningsOfSuccess(view, stack) : [],
        };
    }

    /// <summary>Returns the release that made a revision, if the history still has it.</summary>
    public static StackRelease? Find(StoreView view, StackRecord stack, int revision) =>
        revision == stack.Revision.Number ? stack.Release : view.GetRevision(new(stack.Id.Value, revision))?.Release;

    /// <summary>Describes a deployment that has just been written.</summary>
    internal static StackRelease Begin(StoreView view, StackSpec spec, IReadOnlyList<StackChange> changes)
    {
        HashSet<string> changed = changes
            .Where(static change => change.Member == StackMember.Service)
            .Select(static change => change.Name)
            .ToHashSet(StringComparer.Ordinal);
        HashSet<string> deployed = spec
            .Services.Select(static service => service.Name)
            .ToHashSet(StringComparer.Ordinal);
        return new StackRelease
        {
            Images = spec
                .Services.Where(service => changed.Contains(service.Name))
                .Select(static service => service.Container.Image)
                .Distinct(StringComparer.Ordinal)
                .Take(StackRelease.MaxImages)
                .ToValueList(),
            Leftovers = StackMembers
                .ServicesOf(view, spec.Name)
                .Where(service => !service.Removing && !deployed.Contains(service.Spec.Name))
                .Select(static service => service.Spec.Name)
                .Order(StringComparer.Ordinal)
                .ToValueList(),
        };
    }

    /// <summary>A service update after the release, which has not completed, is not part of what worked.</summary>
    private static ServiceSpec LastWorkingSpec(StoreView view, ServiceSpec spec) =>
        view.FindServiceByName(spec.Name)
            is {
                Update: { State: UpdateState.Updating or UpdateState.Paused, CompletedAt.IsNone: true },
                PreviousSpec: { } previous,
            }
            ? previous
            : spec;
}
