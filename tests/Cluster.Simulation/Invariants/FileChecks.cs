using Cluster.Agent.Runtime;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Simulation.Agents;
using Cluster.Simulation.World;
using Cluster.Store;
using Cluster.Store.Replication;
using Cluster.Testing.Agent;

namespace Cluster.Simulation.Invariants;

/// <summary>
/// Secrets and configs that get another content: older ones stay as long as they are needed, and running containers see what they should.
/// </summary>
internal static class FileChecks
{
    /// <summary>Services change with what they use, which is in no history of their own.</summary>
    public static void Check(SimulationWorld world, ChangeBatch batch)
    {
        bool isReplaced =
            batch.Changes.Any(static change => change is { Before: SecretRecord { IsReplaced: false }, After: SecretRecord { IsReplaced: true } });
        bool isRefreshed =
            batch.Changes.Any(
                static change => change is { Before: SecretRecord before, After: SecretRecord after } && before.Revision != after.Revision);
        if (isReplaced) world.Counts.Add("file: replaced");
        if (!isReplaced && !isRefreshed) return;
        bool isOfStack = batch.Changes.Any(static change => change.After is RequestRecord request && StackChecks.IsDeployment(request.Operation));
        foreach (Change change in batch.Changes)
        {
            if (change is { Before: ServiceRecord before, After: ServiceRecord after }
                && !(isOfStack && after.Spec.Labels.Get(StackRecord.Label) is not null))
                world.Histories.ChangedWithOthers(before, after);
        }
    }

    /// <summary>
    /// Whether a task that had completed got its service's new template, which differs only in the revisions of secrets.
    /// That keeps a one-shot service from running again, and is the only way in which a task's template may change.
    /// </summary>
    public static bool KeepsFinished(StoreSnapshot earlier, StoreSnapshot state, TaskRecord before, TaskRecord after)
    {
        bool isOfService = state.GetService(after.ServiceId)?.Template == after.Template;
        TaskTemplate former = WithoutRevisions(earlier.GetTemplate(before.Template)!);
        TaskTemplate present = WithoutRevisions(state.GetTemplate(after.Template)!);
        return before.Status.State == TaskState.Complete && isOfService && former == present;

        static TaskTemplate WithoutRevisions(TaskTemplate template) => template with
        {
            Id = default,
            Meta = default,
            Container = template.Container with { Secrets = [.. template.Container.Secrets.Select(static file => file with { Id = default })] },
        };
    }

    /// <summary>
    /// A node is to hold no more than its tasks use while they have not ended. That is read from the rows alone: what managers would make anew has
    /// the same faults as what they tell.
    /// </summary>
    /// <param name="held">Who is to hold what, as a manager tells the nodes.</param>
    public static void CheckPlaces(StoreSnapshot state, IEnumerable<(NodeId Node, AssignmentKey Key)> held)
    {
        HashSet<(NodeId, UInt128)> used =
        [
            .. state.Tasks.Where(static task => task.Status.State >= TaskState.Assigned && !task.Status.State.IsTerminal())
                .SelectMany(task => state.GetTemplate(task.Template)!.Container.Secrets.Select(file => (task.NodeId, file.Id.Value))),
        ];
        foreach ((NodeId node, AssignmentKey key) in held)
        {
            if (key.Kind == AssignmentKind.Secret && !used.Contains((node, key.Id)))
                throw new BreachException(Breach.SecretAstray, $"node {Short.Of(node)} is given {key} at v{state.Version}, which no task there uses");
        }
    }

    /// <summary>An older content that nobody needs; null: there is none.</summary>
    public static string? FindLeft(StoreSnapshot state)
    {
        HashSet<SecretId> needed =
        [
            .. state.Services.Select(static service => service.Spec).Concat(state.Revisions.SelectMany(static revision => revision.Services))
                .SelectMany(static spec => spec.Container.Secrets).Select(static file => file.Id),
            .. state.Revisions.SelectMany(static revision => revision.Secrets),
            .. state.Tasks.Where(static task => !task.IsOver).SelectMany(task => state.GetTemplate(task.Template)!.Container.Secrets)
                .Select(static file => file.Id),
        ];
        return state.Secrets.FirstOrDefault(file => file.IsReplaced && !needed.Contains(file.Id)) is { } left
            ? $"revision {left.Revision} of {left.Kind} {left.Name} is left"
            : null;
    }

    /// <summary>A container that has another content than it should; null: there is none.</summary>
    public static string? FindOutdated(StoreSnapshot state, AgentNode agent)
    {
        foreach ((TaskId id, SimulatedContainer container) in agent.Machine.Containers)
        {
            if (state.GetTask(id) is not { } task || state.GetTemplate(task.Template) is not { } template) continue;
            foreach ((SecretReference reference, ContainerSecret file) in template.Container.Secrets.Zip(container.Plan.Secrets))
            {
                if (!state.GetSecret(reference.Id)!.Content.AsSpan().SequenceEqual(file.Content.AsSpan()))
                    return $"{agent.Name} has a container of {Short.Of(state, task)} with an old content of {reference.Name}";
            }
        }

        return null;
    }
}
