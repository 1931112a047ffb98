using Cluster.Control.Git;
using Cluster.Control.Releases;
using Cluster.Model;
using Cluster.Model.Git;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Simulation.World;
using Cluster.Store;

namespace Cluster.Simulation.Stacks;

/// <summary>For one term, the twin of the leader's Git sync: it polls, builds, deploys, and watches the release.</summary>
internal sealed class GitFollower(SimulationWorld world, LeaderTerm term, StackLeader leader, StackUser user)
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan BuildTime = TimeSpan.FromSeconds(3);

    private bool _isSyncing;

    public void Start() => term.After(Period, Turn);

    private void Turn()
    {
        Start();
        if (term.View.FindStackByName(user.Name) is not { Git: not null } stack)
        {
            return;
        }

        Submit(tx => GitReleaseMonitor.Reconcile(tx, stack.Id, term.Node, world.Ids));
        if (!_isSyncing && GitSyncCommands.MayPoll(term.View, stack))
        {
            _isSyncing = true;
            string commit = user.Commit;
            StackSpec spec = user.Branch;
            bool begins = false;
            Submit(
                tx => begins = GitSyncCommands.RecordPoll(tx, stack, commit, [], term.Node),
                _ => Build(spec, begins)
            );
        }
    }

    private void Build(StackSpec spec, bool begins)
    {
        StackRecord stack = term.View.FindStackByName(user.Name)!;
        if (!begins || stack.Git is not { Attempt: { State: GitAttemptState.Preparing } attempt } git)
        {
            _isSyncing = false;
            return;
        }

        world.Counts.Add(git.Overtaken is null ? "git: builds" : "git: overtakes a release");
        DeployOrder order = new(spec, new(world.Ids.Next())) { GitAttempt = attempt.Number };
        term.After(BuildTime, () =>
        {
            if (git.Source.TakesSnapshots)
            {
                leader.SaveAndDeploy(order, End);
            }
            else
            {
                term.Submit(tx => order.Apply(tx, world.Ids), End, order.Request);
            }
        });

        void End(ClusterError? error)
        {
            _isSyncing = false;
            if (error is not null)
            {
                Submit(tx =>
                    GitSyncCommands.RecordFailure(
                        tx,
                        stack.Id,
                        attempt.Number,
                        new(error.Message, MayBeTransient: true)
                    )
                );
            }
        }
    }

    private void Submit(Action<WorkingTransaction> command, Action<ClusterError?>? then = null) =>
        term.Submit<bool>(
            tx =>
            {
                command(tx);
                return true;
            },
            then
        );
}
