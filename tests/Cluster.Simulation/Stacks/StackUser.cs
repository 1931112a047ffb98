using Cluster.Control.Api;
using Cluster.Control.Clones;
using Cluster.Control.Git;
using Cluster.Control.Releases;
using Cluster.Control.StackSnapshots;
using Cluster.Model;
using Cluster.Model.Git;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Simulation.Workload;
using Cluster.Simulation.World;
using Cluster.Store;

namespace Cluster.Simulation.Stacks;

/// <summary>Does to one stack what people do, without waiting for the outcome of the command before.</summary>
internal sealed class StackUser(
    SimulationWorld world,
    Random random,
    StackPrograms programs,
    string name,
    bool followsGit
)
{
    private int _commits;
    private bool _hasDeployedLast;

    public string Name => name;

    public string Commit => $"{_commits:x40}";

    /// <summary>The stack as <see cref="Commit"/> has it.</summary>
    public StackSpec Branch { get; private set; } = programs.Draw(name);

    private string CloneName => $"copy-of-{name}";

    public void Start() => world.Queue.Schedule(random.Between(2, random.OneIn(4) ? 70 : 20), () =>
        {
            if (!world.IsCalm)
            {
                Act(world.History.Head);
                Start();
            }
        });

    /// <summary>Removes the clone and deploys a good version. Returns what has yet to happen, or null.</summary>
    public string? Finish(StoreSnapshot state)
    {
        if (state.FindStackByName(CloneName) is { } clone)
        {
            Remove(clone);
            return $"{CloneName} is not removed";
        }

        StackRelease? release = state.FindStackByName(name)?.Release;
        if (!_hasDeployedLast)
        {
            // Git may lock the stack first, and then the deployment is repeated.
            StackSpec spec = programs.Draw(name);
            Issue(
                "deploy the last version",
                (tx, id) => new DeployOrder(spec, id).Apply(tx, world.Ids),
                _ => _hasDeployedLast = true
            );
            return $"{name} lacks a good version";
        }

        return release is { State: ReleaseState.Succeeded }
            ? null
            : $"the good version of {name} is {release?.State}: {release?.Reason}";
    }

    private void Act(StoreSnapshot state)
    {
        StackRecord? stack = state.FindStackByName(name);
        if (followsGit && (stack is null || !random.OneIn(4)))
        {
            Push(stack);
        }
        else if (stack is null)
        {
            Deploy(programs.Draw(name));
        }
        else if (stack.DataRollback is not null && random.OneIn(5))
        {
            Issue("abort the rollback", (tx, id) => DataRollbackSteps.Abort(tx, tx.GetStack(stack.Id)!, id, world.Ids));
        }
        else if (stack.Release is { State: ReleaseState.Failed } && random.OneIn(2))
        {
            Restart();
        }
        else
        {
            Action[] choices =
            [
                () => Deploy(programs.Draw(name)),
                () => Deploy(Branch),
                () => RollBack(stack),
                () => RollBackData(stack),
                () => RollBackData(stack),
                () => CloneOrRemove(state),
                () => CloneOrRemove(state),
                DeployWithSnapshot,
                DeployWithDocker,
                UpdateService,
                Restart,
            ];
            random.Pick(choices)();
        }
    }

    private void Push(StackRecord? stack)
    {
        _commits++;
        Branch = programs.Draw(name);
        if (stack?.Git is not { IsPaused: false })
        {
            GitSource source = new()
            {
                Url = "https://git.example/app.git",
                Files = ["compose.yaml"],
                TakesSnapshots = random.OneIn(3),
                DeployTimeout = TimeSpan.FromSeconds(40),
            };
            Issue("follow Git", (tx, _) => GitSourceCommands.Follow(tx, name, source, world.Ids));
        }
    }

    private void Deploy(StackSpec spec) =>
        Issue($"deploy {WebOf(spec).Container.Image}", (tx, id) => new DeployOrder(spec, id).Apply(tx, world.Ids));

    private void DeployWithSnapshot()
    {
        DeployOrder order = new(programs.Draw(name), new(world.Ids.Next()));
        Await("deploy with a snapshot", (leader, answer) => leader.SaveAndDeploy(order, answer));
    }

    private void DeployWithDocker()
    {
        foreach (ServiceSpec spec in programs.Draw(name).Services)
        {
            Issue($"Docker deploys {spec.Container.Image}", (tx, _) => Update(tx, spec.Name, Labels.Empty, _ => spec));
        }
    }

    private void UpdateService()
    {
        ServiceSpec spec = WebOf(programs.Draw(name));
        Issue($"update to {spec.Container.Image}", (tx, _) => Update(tx, spec.Name, notes: null, _ => spec));
    }

    private void Restart() =>
        Issue("restart", (tx, _) =>
            Update(tx, WebOf(Branch).Name, notes: null, static spec => spec with { ForceUpdate = spec.ForceUpdate + 1 })
        );

    private Result<ServiceRecord> Update(
        WorkingTransaction transaction,
        string service,
        Labels? notes,
        Func<ServiceSpec, ServiceSpec> change
    ) =>
        transaction.FindServiceByName(service) is { } present
            ? new ServiceOrders(transaction, notes, world.Ids).Update(
                present.Id,
                present.Meta.Version,
                change(present.Spec)
            )
            : ClusterError.NotFound(service);

    private void RollBack(StackRecord stack) => Issue("roll back", (tx, id) =>
        {
            Result<StackDeployment> restored = StackCommands.Rollback(tx, stack.Id, 0, world.Ids);
            return ReleaseRequests.Remember(tx, id, GitSourceCommands.PauseAfter(tx, restored, "after a rollback"));
        });

    private void RollBackData(StackRecord stack)
    {
        if (stack.Snapshots is not [.., { Revision: > 0 and var revision }])
        {
            DeployWithSnapshot();
            return;
        }

        int current = stack.Revision.Number;
        if (random.OneIn(4))
        {
            Issue("a client of version 0.2.0 begins a rollback with data, and is killed", (tx, id) =>
                new DataRollbackCommands(tx, tx.GetStack(stack.Id)!, id.ToString(), world.Ids).Begin(revision, current)
            );
            return;
        }

        Issue("roll back with data", (tx, id) =>
            DataRollbackSteps.Run(tx, tx.GetStack(stack.Id)!, revision, current, id, world.Ids)
        );
        ThreatenLeader();
    }

    private void CloneOrRemove(StoreSnapshot state)
    {
        if (state.FindStackByName(CloneName) is { } clone)
        {
            Remove(clone);
            return;
        }

        RequestId request = new(world.Ids.Next());
        Await("clone", (leader, answer) => leader.Clone(new CloneRequest(name, CloneName), request, answer));
    }

    private void Remove(StackRecord clone) => Issue("remove the clone", (tx, _) => StackCommands.Remove(tx, clone.Id));

    /// <summary>Repeats a request until it is answered, unless the client is killed after the first attempt.</summary>
    private void Await(string what, Action<StackLeader, Action<ClusterError?>> ask)
    {
        bool isKilled = random.OneIn(2);
        bool isAnswered = false;
        world.Trace.Line("client", $"asks: {name}: {what}{(isKilled ? ", and is killed" : "")}");
        Attempt();
        ThreatenLeader();

        void Attempt()
        {
            if (isAnswered || world.IsCalm)
            {
                return;
            }

            if (world.Stacks!.Leader is { } leader)
            {
                ask(leader, _ => isAnswered = true);
            }

            if (!isKilled)
            {
                world.Queue.Schedule(random.Between(2, 6), Attempt);
            }
        }
    }

    /// <summary>Random faults rarely hit an operation of a few seconds.</summary>
    private void ThreatenLeader() => world.Queue.Schedule(random.Between(0, 5), () =>
        {
            if (!world.IsCalm && random.OneIn(3))
            {
                world.Leader?.CrashFor(random.Between(1, 5), "fault during an operation");
            }
        });

    /// <summary>The checks of rows accept the command as a deployment.</summary>
    private void Issue<T>(
        string what,
        Func<WorkingTransaction, RequestId, Result<T>> command,
        Action<UInt128>? succeeded = null
    )
    {
        RequestId request = new(world.Ids.Next());
        world.Workload.Issue(
            new Operation(
                StackCommands.DeployRequest.Operation,
                $"{name}: {what}",
                request,
                tx => WorkloadDriver.IdOf(command(tx, request), static _ => 1),
                static (_, _) => true
            )
            {
                Succeeded = succeeded,
            }
        );
    }

    private static ServiceSpec WebOf(StackSpec spec) => spec.Services[1];
}
