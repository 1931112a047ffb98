using Cluster.Control.Orchestrator;
using Cluster.Model.Csi;
using Cluster.Model.Hashing;
using Cluster.Model.Objects;
using Cluster.Model.Parsing;
using Cluster.Model.Specs;
using Cluster.Model.Volumes;
using Cluster.Store;

namespace Cluster.Manager.Scopes;

/// <summary>
/// Checks what a command has written, before it is committed. This finds the effects that its request does not show: the
/// spec that a rollback restores, or the services that the update of a secret reaches. Pure.
/// </summary>
internal static class ChangeCheck
{
    /// <param name="view">The state after the changes.</param>
    public static ClusterError? Check(ScopedView view, IReadOnlyList<Change> changes) =>
        changes.FirstError(change =>
            MayWrite(view, change.Before) && MayWrite(view, change.After)
                ? CheckContent(view, change)
                : Denial.Of("the change would also affect an object outside these stacks")
        );

    private static bool MayWrite(ScopedView view, object? row) =>
        row switch
        {
            null => true,
            ServiceRecord service => view.Owns(service),
            TaskRecord task => view.Owns(task),
            StackRecord stack => view.Covers(stack.Name),
            NetworkRecord network => view.Owns(network.Spec.Labels) || view.Sees(network),
            SecretRecord file => view.Owns(file.Labels),
            CsiVolume volume => view.Owns(volume.Spec.Labels),
            VolumeRecord volume => view.SeesVolume(volume.Name),
            Model.Alerts.SilenceRecord silence => view.Covers(silence.Spec.Stack),
            Model.Alerts.ReceiverRecord receiver => !receiver.Teams.IsEmpty,
            VolumeClaim claim => view.SeesVolume(claim.Key.Volume),

            // These follow from the records above.
            TaskTemplate or Revision or AddressClaim or PublishedPort or PortClaim or RestartHistory => true,
            Model.Members.SlotAddress or Model.Alerts.AlertRecord => true,
            ClusterRecord => true,
            _ => false,
        };

    private static ClusterError? CheckContent(ScopedView view, Change change) =>
        (change.Before, change.After) switch
        {
            (_, ServiceRecord service) => view.Check(service.Spec, change.Before as ServiceRecord),
            (SecretRecord before, SecretRecord after) when before.Revision != after.Revision => CheckHotReload(
                view,
                after
            ),
            (ClusterRecord before, ClusterRecord after) => CheckCluster(before, after),

            // Giving out an address writes the record of a granted network too.
            (NetworkRecord before, _)
                when !view.Owns(before.Spec.Labels) && before.Spec != (change.After as NetworkRecord)?.Spec =>
                Denial.Of($"network {before.Spec.Name} does not belong to these stacks"),
            _ => null,
        };

    /// <summary>The new content appears in running containers, and in those that a rollback brings back.</summary>
    private static ClusterError? CheckHotReload(ScopedView view, SecretRecord file)
    {
        bool Uses(ContainerSpec? container) => container?.Secrets.Any(reference => reference.Id == file.Id) == true;

        // The secrets of a team's backup job are only credentials to it.
        bool IsOwnBackup(ServiceRecord service) =>
            Control.Teams.TeamBackups.IsOfTeam(service.Spec) && view.Owns(service);
        foreach (ServiceRecord service in view.Store.Services.Where(service => !IsOwnBackup(service)))
        {
            IEnumerable<ServiceSpec> specs = new[] { service.Spec, service.PreviousSpec }.OfType<ServiceSpec>();
            IEnumerable<TaskTemplate> templates = specs.Where(spec => Uses(spec.Container)).Select(TaskTemplates.From);
            ClusterError? error = templates.FirstError(template =>
                view.Owns(service)
                    ? view.CheckEntry(template, service.Spec.Name).In($"service {service.Spec.Name} uses it")
                    : Denial.Of("a service outside these stacks uses it")
            );
            if (error is not null)
            {
                return error.In($"{SecretReferenceSyntax.Name(file.Kind)} {file.Name}");
            }
        }

        return null;
    }

    /// <summary>The logins of services, and the first key for encrypted secrets, are in the cluster's record.</summary>
    private static ClusterError? CheckCluster(ClusterRecord before, ClusterRecord after)
    {
        ClusterRecord expected = before with
        {
            Meta = after.Meta,
            Registries = after.Registries,
            SecretIdentities = after.SecretIdentities,
        };
        return expected == after ? null : Denial.Of("the change would affect the whole cluster");
    }
}
