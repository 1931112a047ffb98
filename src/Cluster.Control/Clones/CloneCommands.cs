using Cluster.Control.Api;
using Cluster.Control.Orchestrator;
using Cluster.Control.StackOperations;
using Cluster.Model.Clones;
using Cluster.Model.Identities;

namespace Cluster.Control.Clones;

/// <summary>
/// Creates clones in two steps, between which the leader or a drill fills the volumes. A command that fails writes nothing.
/// </summary>
public static class CloneCommands
{
    public static readonly RequestKind<ClonePlan> CreateRequest = new(
        "stack.clone",
        static plan => plan.Stack.Id.Value,
        static (view, id) => view.GetStack(new StackId(id)) is { } stack ? new ClonePlan(stack, [], []) : Gone
    );

    public static readonly RequestKind<ClonePlan> StartRequest = CreateRequest with { Operation = "stack.start-clone" };

    public static readonly RequestKind<StackRecord> TtlRequest = new(
        "stack.set-ttl",
        static stack => stack.Id.Value,
        static (view, id) => Find(view, new StackId(id))
    );

    private static ClusterError Gone => ClusterError.NotFound("no such clone: it has expired, or was removed");

    /// <summary>Stores the record of a clone whose start would succeed.</summary>
    public static Result<ClonePlan> Create(WorkingTransaction transaction, CloneRequest request, IIdSource ids)
    {
        Result<StackRecord> created = CloneChecks.Request(transaction, request) ?? NewRecord(transaction, request, ids);
        if (created.Error is { } invalid)
        {
            return invalid;
        }

        StackRecord stack = created.Value;
        Savepoint before = transaction.Mark();
        Result<ClonePlan> trial = Deploy(transaction, stack, request.Content, ids, isTrial: true);
        ClusterError? refusal = trial.Error ?? Teams.TeamQuotas.Check(transaction);
        transaction.RollbackTo(before);
        if ((refusal ?? CloneChecks.OptionsAreUsed(stack.CloneInfo!, trial.Value.Services)) is { } error)
        {
            return error;
        }

        transaction.Put(stack with { CloneInfo = trial.Value.Stack.CloneInfo! with { IsStarted = false } });
        return trial.Value with { Stack = transaction.GetStack(stack.Id)! };
    }

    /// <summary>Creates a clone whose volumes the leader copies, and locks it.</summary>
    public static Result<ClonePlan> CreateLocked(
        WorkingTransaction transaction,
        CloneRequest request,
        RequestId id,
        IIdSource ids
    )
    {
        Result<ClonePlan> created = Create(transaction, request, ids);
        if (!created.IsOk)
        {
            return created;
        }

        StackLock wanted = new(StackOperation.Clone, transaction.Actor, id)
        {
            SourceRevision = transaction.FindStackByName(request.Source)!.Revision.Number,
        };
        return created.Value with { Stack = StackLocks.Take(transaction, created.Value.Stack, wanted) };
    }

    /// <summary>Deploys the services of a clone whose volumes are filled.</summary>
    public static Result<ClonePlan> Start(
        WorkingTransaction transaction,
        StackId id,
        CloneContent content,
        IIdSource ids
    )
    {
        Result<StackRecord> found = Find(transaction, id);
        if (found.Error is { } missing)
        {
            return missing;
        }

        StackRecord stack = found.Value;
        if (stack.CloneInfo!.IsStarted)
        {
            return ClusterError.FailedPrecondition($"clone {stack.Name} has already started");
        }

        if (stack.CloneInfo.IsFromBackup != (content.Saved is not null))
        {
            return ClusterError.Invalid("saved: must be as at the creation of the clone");
        }

        Savepoint before = transaction.Mark();
        Result<ClonePlan> started = Deploy(transaction, stack, content, ids, isTrial: false);
        if (!started.IsOk)
        {
            transaction.RollbackTo(before);
        }

        return started;
    }

    /// <param name="ttl">From now. Zero keeps the clone until it is removed.</param>
    public static Result<StackRecord> SetTtl(WorkingTransaction transaction, StackId id, TimeSpan ttl)
    {
        Result<StackRecord> found = CloneChecks.Ttl(ttl) ?? Find(transaction, id);
        if (!found.IsOk)
        {
            return found;
        }

        transaction.Put(
            found.Value with
            {
                CloneInfo = found.Value.CloneInfo! with { ExpiresAt = ExpiryOf(transaction, ttl) },
            }
        );
        return transaction.GetStack(id)!;
    }

    private static Result<StackRecord> Find(StoreView view, StackId id) =>
        view.GetStack(id) is { CloneInfo: not null, Removing: false } stack ? stack : Gone;

    private static ClusterTime ExpiryOf(WorkingTransaction transaction, TimeSpan ttl) =>
        ttl == TimeSpan.Zero ? default : transaction.Now + ttl;

    private static Result<StackRecord> NewRecord(WorkingTransaction transaction, CloneRequest request, IIdSource ids)
    {
        Result<StackSpec> source = request.Content.Saved ?? ReadSource(transaction, request.Source);
        if (source.Error is { } unfit)
        {
            return unfit;
        }

        CloneInfo info = new()
        {
            Source = request.Source,
            IsFromBackup = request.Content.Saved is not null,
            ExpiresAt = ExpiryOf(transaction, request.Ttl),
            Allowances = request.Allowances,
        };
        StackRecord stack = new()
        {
            Id = new StackId(ids.Next()),
            Name = request.Name,
            Revision = RevisionStamps.Of(transaction, 0),
            CloneInfo = info,
        };
        RouteRequests requests = new(
            transaction,
            new CloneNames(stack),
            [.. source.Value.Services, .. request.Content.Changed?.Services ?? []]
        );
        foreach (Result<CloneRoute> route in request.Routes.Distinct().Select(requests.Resolve))
        {
            if (route.Error is { } error)
            {
                return error;
            }

            info = info with { Routes = [.. info.Routes, route.Value] };
        }

        return stack with
        {
            CloneInfo = info,
        };
    }

    /// <summary>Returns only the services. The isolation copies the networks, secrets and configs that they use.</summary>
    private static Result<StackSpec> ReadSource(StoreView view, string name) =>
        view.FindStackByName(name) switch
        {
            null or { Removing: true } => Lookup.NotFound("stack", name),
            { DataRollback: not null } restoring => StackLocks.Refuse(restoring)!,
            { CloneInfo: not null } => ClusterError.FailedPrecondition(
                $"stack {name} is a clone itself: clone the original"
            ),
            _ => new StackSpec
            {
                Name = name,
                Services =
                [
                    .. StackMembers
                        .ServicesOf(view, name)
                        .Where(static service => !service.Removing)
                        .Select(static service => service.Spec)
                        .OrderBy(static spec => spec.Name, StringComparer.Ordinal),
                ],
            },
        };

    /// <summary>Deploys the source and then its changed version, so that the clone goes through the update that production would.</summary>
    private static Result<ClonePlan> Deploy(
        WorkingTransaction transaction,
        StackRecord stack,
        CloneContent content,
        IIdSource ids,
        bool isTrial
    )
    {
        CloneInfo info = stack.CloneInfo!;
        Result<StackSpec> source = content.Saved ?? ReadSource(transaction, info.Source);
        if (source.Error is { } unfit)
        {
            return unfit;
        }

        info = info with
        {
            IsStarted = true,
            ExternalData = [.. info.ExternalData.Union(ExternalVolumesOf(transaction, stack))],
        };
        transaction.Put(stack with { CloneInfo = info, Lock = null });
        Result<StackDeployment> deployed = StackCommands.Deploy(
            transaction,
            source.Value with
            {
                Name = stack.Name,
            },
            prune: false,
            ids
        );
        if ((deployed.Error ?? new CloneClaims(transaction, stack, isTrial).Write()) is { } error)
        {
            return error;
        }

        SkipCompletedJobs(transaction, stack, source.Value);
        IReadOnlyList<string> notes = deployed.Value.Notes;
        if (content.Changed is { } changed)
        {
            deployed = StackCommands.Deploy(transaction, changed with { Name = stack.Name }, content.Prunes, ids);
            if (deployed.Error is { } refused)
            {
                return refused;
            }
        }

        ServiceSpec[] services =
        [
            .. StackMembers
                .ServicesOf(transaction, stack.Name)
                .Where(static one => !one.Removing)
                .Select(static one => one.Spec),
        ];
        return services.Length == 0 && !info.IsFromBackup
            ? ClusterError.FailedPrecondition($"clone {stack.Name} would have no services: scheduled jobs are left out")
            : new ClonePlan(
                deployed.Value.Stack,
                [.. notes.Union(deployed.Value.Notes).Union(UncopiedData.Describe(transaction, stack))],
                services
            );
    }

    private static IEnumerable<Grant> ExternalVolumesOf(StoreView view, StackRecord stack) =>
        StackMembers
            .ServicesOf(view, stack.CloneInfo!.Source)
            .SelectMany(service => CloneClaims.VolumesOf(view, service))
            .Where(volume => !new CloneNames(stack).IsOfSource(volume))
            .Select(static volume => new Grant(GrantKind.Volume, volume));

    /// <summary>Their results are in the copied data. As in production, they run again when they change.</summary>
    private static void SkipCompletedJobs(WorkingTransaction transaction, StackRecord stack, StackSpec source)
    {
        CloneNames names = new(stack);
        foreach (ServiceSpec service in source.Services.Where(HasCompleted))
        {
            if (transaction.FindServiceByName(names.Of(service.Name)) is { } copy)
            {
                transaction.Put(Migrations.Skip(transaction, copy, "it has completed in the original stack"));
            }
        }

        bool HasCompleted(ServiceSpec service)
        {
            bool isMeantToEnd = service.Mode.IsJob() || Migrations.IsOne(source, service);
            if (stack.CloneInfo!.IsFromBackup)
            {
                return isMeantToEnd;
            }

            ServiceRecord original = transaction.FindServiceByName(service.Name)!;
            return isMeantToEnd
                ? Migrations.HasCompleted(transaction, original)
                : OneShotServices.HasFinished(transaction, original);
        }
    }
}
