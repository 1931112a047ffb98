using Cluster.Control.Releases;
using Cluster.Control.Routes;
using Cluster.Control.StackOperations;
using Cluster.Control.StackSnapshots;
using Cluster.Model.Parsing;
using Cluster.Model.Validation;

namespace Cluster.Control.Api;

/// <summary>Implements the API's commands on stacks. A command that fails writes nothing.</summary>
public static class StackCommands
{
    public static readonly RequestKind<StackDeployment> DeployRequest = new(
        "stack.deploy",
        deployment => deployment.Stack.Id.Value,
        (view, id) => view.GetStack(new StackId(id)) is { } stack
            ? new StackDeployment(stack, [])
            : ClusterError.NotFound($"stack {new StackId(id)} was deployed by this request and has since been removed"));

    public static readonly RequestKind<StackDeployment> RollbackRequest = DeployRequest with { Operation = "stack.rollback" };

    public static readonly RequestKind<StackId> RemoveRequest = new("stack.remove", id => id.Value, (_, id) => new StackId(id));

    /// <summary>
    /// Deploys a whole stack in one transaction. New objects are created and changed ones updated. Unchanged objects
    /// are not written, except that a paused update resumes.
    /// </summary>
    /// <param name="transaction">Is left unchanged on error.</param>
    /// <param name="prune">Whether to also remove the stack's objects that are not in the spec.</param>
    /// <param name="commit">The Git commit that the spec comes from, if any.</param>
    public static Result<StackDeployment> Deploy(WorkingTransaction transaction, StackSpec spec, bool prune, IIdSource ids, string commit = "")
    {
        if (commit.Length > StackRelease.MaxCommitLength || !commit.All(char.IsAsciiHexDigit))
            return ClusterError.Invalid($"commit: must be a Git commit's hash of up to {StackRelease.MaxCommitLength} hexadecimal digits");
        spec = Import.ImportedMounts.Keep(transaction, spec);
        return Clones.CloneGuard.Deploy(transaction, spec, admitted => Apply(transaction, admitted, prune, ids, commit, restored: 0));
    }

    /// <summary>Restores an earlier revision of the stack, removing objects added since.</summary>
    /// <param name="transaction">Is left unchanged on error.</param>
    /// <param name="id">The stack's id.</param>
    /// <param name="revision">The revision to restore; 0 selects the latest earlier one that worked.</param>
    /// <param name="ids">Supplies ids for recreated objects.</param>
    /// <param name="withData">Whether the volumes have been given the data of that revision.</param>
    /// <param name="isAutomatic">Whether no user has asked for it; see <see cref="Exposure.KeptRestrictions"/>.</param>
    public static Result<StackDeployment> Rollback(
        WorkingTransaction transaction, StackId id, int revision, IIdSource ids, bool withData = false, bool isAutomatic = false)
    {
        if (transaction.GetStack(id) is not { } stack) return Lookup.NotFound("stack", id.ToString());
        Revision? former = revision == 0 ? StackReleases.FindRollbackTarget(transaction, stack) : transaction.GetRevision(new(id.Value, revision));
        if (former is null) return NoRollbackTarget(transaction, stack, revision);
        int number = former.Key.Number;
        if (!withData && SnapshotHistory.IsUndone(transaction, stack, number))
            return ClusterError.FailedPrecondition(
                $"the data of stack {stack.Name} was rolled back to before revision {number}: "
                    + "add --with-data, or deploy that version again, which runs its migrations");
        Result<StackSpec> spec = new RollbackSpec(transaction, stack, former).Build();
        if (spec.Error is { } error) return error;
        StackSpec target = spec.Value;
        if (isAutomatic) target = target with { Services = [.. target.Services.Select(one => Exposure.KeptRestrictions.Of(transaction, one))] };
        Result<StackDeployment> applied = Apply(transaction, target, prune: true, ids, former.Release?.Commit ?? "", restored: number, withData);
        if (!applied.IsOk) return applied;
        IEnumerable<string> kept = spec.Value.Services.Zip(target.Services, Exposure.KeptRestrictions.Describe).SelectMany(static one => one);
        return applied.Value with { KeptLimits = [.. kept] };
    }

    /// <param name="restored">The revision that a rollback restores, or 0.</param>
    private static Result<StackDeployment> Apply(
        WorkingTransaction transaction, StackSpec spec, bool prune, IIdSource ids, string commit, int restored, bool withData = false)
    {
        if (StackSpecValidator.Validate(spec) is { } error) return error;
        StackRecord? stack = transaction.FindStackByName(spec.Name);
        if (stack is { Removing: true })
            return ClusterError.FailedPrecondition(
                $"stack {spec.Name} is still being removed: 'cluster stack rm {spec.Name}' returns when it is gone").With(ErrorReasons.BeingRemoved);
        if (StackLocks.Refuse(stack) is { } held) return held;
        Revision? former = stack is null or { AwaitsFirstDeployment: true } ? null : StackReleases.Close(transaction, stack, transaction.Now);
        ServiceId[] unfinished = ReleaseTargets.Unfinished(transaction, stack, former);
        Savepoint before = transaction.Mark();
        bool hasWorked = stack is not null && transaction.GetRevision(new(stack.Id.Value, restored)) is { } target && StackReleases.HasWorked(target);
        DeclaredObjects declared = StackDeclarations.Of(transaction, stack);
        ServiceSpec[] replaced = [.. SpecsOf(transaction, spec.Name)];
        StackDeployer deployer = new(transaction, spec, declared, ids) { SkipsMigrations = hasWorked, PrunesAtOnce = hasWorked || withData };
        if (deployer.Deploy(prune) is { } refused)
        {
            transaction.RollbackTo(before);
            return refused with { Message = $"stack {spec.Name} was not deployed: {refused.Message}" };
        }

        StackRecord present = stack ?? new StackRecord { Id = new StackId(ids.Next()), Name = spec.Name };
        bool recordsReleases = transaction.Cluster is { FeatureLevel: >= FeatureLevels.Third };
        bool recordsDeclared = transaction.Cluster is { FeatureLevel: >= FeatureLevels.Fourth };
        StackRelease release = StackReleases.Begin(transaction, spec, deployer.Changes) with
        {
            Commit = commit,
            RestoredRevision = restored,
            RestoresData = withData,
            PrunesLeftovers = deployer.PrunesLater,
        };
        ValueList<NetworkId> leaving = deployer.Leaving(present);
        StackRecord next = present with
        {
            Revision = RevisionStamps.Of(transaction, stack is null ? 1 : stack.Revision.Number + 1),
            Release = recordsReleases ? release : null,
            Declared = recordsDeclared ? StackDeclarations.After(transaction, declared, spec, leaving) : null,
        };
        if (recordsDeclared) next = WithTargets(transaction, next, deployer.Changes, unfinished);

        // A release that did not succeed keeps its verdict, so another attempt is a new one even if it changes nothing.
        bool isRetry = stack?.Release is { State: ReleaseState.Failed or ReleaseState.Superseded }
            || (stack?.Release is { State: ReleaseState.Succeeded } && next.Release is { Targets.IsEmpty: false });
        bool isUnchanged = deployer.Changes.Count == 0 && !withData;
        if (stack is not null && isUnchanged && !isRetry) next = stack;
        else if (former is not null) RevisionHistory.Keep(transaction, former, new TransactionWriter(transaction));
        transaction.Put(next with { Leaving = leaving, OperationFailure = "" });
        ValueList<string> prunedLater = release.PrunesLeftovers ? release.Leftovers : [];
        ServiceSpec[] staying = [.. SpecsOf(transaction, spec.Name).Where(service => !prunedLater.Contains(service.Name))];
        return new StackDeployment(transaction.FindStackByName(spec.Name)!, deployer.Changes)
        {
            IsNewRelease = !ReferenceEquals(next, stack),
            Openings = Exposure.Opening.Find(transaction, replaced, staying),
        };
    }

    private static IEnumerable<ServiceSpec> SpecsOf(StoreView view, string stack) =>
        StackMembers.ServicesOf(view, stack).Where(static service => !service.Removing).Select(static service => service.Spec);

    private static StackRecord WithTargets(
        WorkingTransaction transaction, StackRecord stack, IReadOnlyList<StackChange> changes, ServiceId[] unfinished)
    {
        ServiceRecord[] services = [.. ReleaseTargets.ServicesInFile(transaction, stack)];

        // After a rollback with data, every service starts again.
        IEnumerable<string> changed = stack.Release!.RestoresData
            ? services.Select(static service => service.Spec.Name)
            : changes.Where(static change => change.Member == StackMember.Service).Select(static change => change.Name);
        ValueList<ReleaseTarget> targets = ReleaseTargets.Select(transaction, services, changed.ToHashSet(StringComparer.Ordinal), unfinished);
        return stack with { Release = stack.Release with { Origin = ReleaseOrigin.Deployment, Targets = targets } };
    }

    private static ClusterError NoRollbackTarget(StoreView view, StackRecord stack, int revision)
    {
        string history = $"'cluster stack history {stack.Name}' lists its revisions";
        if (revision == 0 && view.RevisionsOf(stack.Id.Value).Any())
            return ClusterError.FailedPrecondition(
                $"stack {stack.Name} has no earlier release that worked: {history}, and --to REVISION restores one anyway");
        int number = revision == 0 ? Math.Max(stack.Revision.Number - 1, 0) : revision;
        return ClusterError.NotFound($"stack {stack.Name} has no revision {number} to roll back to: {history}");
    }

    /// <summary>
    /// Marks the stack and its services for removal. The control loops delete the services, then the objects that they
    /// used, and the stack record last. Repeating the command is not an error.
    /// </summary>
    public static Result<StackId> Remove(WorkingTransaction transaction, StackId id)
    {
        if (transaction.GetStack(id) is not { } stack) return Lookup.NotFound("stack", id.ToString());
        if (OutsideUser(transaction, stack.Name) is { } error) return error;
        if (TraefikChecks.Removal(transaction, StackMembers.ServicesOf(transaction, stack.Name)) is { } exposed) return exposed;
        if (stack.DataRollback is not null) StackHold.Release(transaction, stack);
        if (!stack.Removing) transaction.Put(stack with { Removing = true, DataRollback = null, Lock = null });
        foreach (ServiceRecord service in StackMembers.ServicesOf(transaction, stack.Name))
            ServiceCommands.Remove(transaction, service.Id, isWithOthers: true);
        return id;
    }

    /// <summary>A service outside the stack that uses one of its objects would block the removal forever.</summary>
    private static ClusterError? OutsideUser(StoreView view, string stack)
    {
        IEnumerable<(string Member, ServiceRecord User)> uses = StackMembers.NetworksOf(view, stack)
            .SelectMany(network => view.ServicesOfNetwork(network.Id).Select(user => ($"network {network.Spec.Name}", user)))
            .Concat(StackMembers.SecretsOf(view, stack)
                .SelectMany(file => view.ServicesOfSecret(file.Id).Select(user => ($"{SecretReferenceSyntax.Name(file.Kind)} {file.Name}", user))));
        foreach ((string member, ServiceRecord user) in uses)
        {
            // A one-off task is removed with its service.
            if (!StackMembers.IsOf(stack, user.Spec.Labels) && user is { Removing: false, Spec.Container.OneOff: null })
                return ClusterError.FailedPrecondition(
                    $"stack {stack} cannot be removed: its {member} is in use by service {user.Spec.Name}, which is not part of the stack; "
                        + "change or remove that service first");
        }

        return null;
    }
}
