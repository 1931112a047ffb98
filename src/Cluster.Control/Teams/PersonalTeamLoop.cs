using Cluster.Control.Git;
using Cluster.Control.Identities;
using Cluster.Model.Identities;

namespace Cluster.Control.Teams;

/// <summary>
/// Moves the scopes that earlier releases stored with identities to personal teams, once all managers can read those.
/// A Git source that had stopped with its identity stays stopped.
/// </summary>
internal sealed class PersonalTeamLoop : IControlLoop
{
    public void OnEvent(Change change, WorkQueue queue)
    {
        bool isNewLevel =
            change.After is ClusterRecord cluster
            && cluster.FeatureLevel != (change.Before as ClusterRecord)?.FeatureLevel;
        queue.Other |= isNewLevel || (change.After is IdentityRecord record && PersonalTeams.IsNeededBy(record));
    }

    public ReconcileResult Reconcile(WorkingTransaction transaction, WorkQueue queue, ReconcileContext context)
    {
        if (queue.Other && TeamRights.AreStored(transaction))
        {
            foreach (IdentityRecord record in transaction.Identities.Where(PersonalTeams.IsNeededBy).ToList())
            {
                bool isValid = IdentityRules.Valid(transaction, [record], transaction.ScheduleNow).Any();
                StackRecord[] followed = isValid ? GitAuthors.StacksOf(transaction, record) : [];
                if (!context.MayStart(2 + followed.Length))
                {
                    return new(true, null, []);
                }

                Enroll(transaction, record, followed, context);
            }
        }

        queue.Other = false;
        return ReconcileResult.Done;
    }

    private static void Enroll(StoreView view, IdentityRecord record, StackRecord[] followed, ReconcileContext context)
    {
        TeamRecord team = PersonalTeams.For(view, record);
        if (view.GetTeam(team.Name) is null)
        {
            context.Put(null, team);
        }

        IdentityRecord member = PersonalTeams.Join(record, team);
        context.Put(record, member);
        foreach (StackRecord stack in followed)
        {
            context.Put(stack, stack with { Git = stack.Git! with { Teams = member.Teams } });
        }
    }
}
