namespace Cluster.Control.Api;

/// <summary>Refuses a change of a secret that services with it as an environment variable could not follow.</summary>
internal static class SecretVariableChecks
{
    /// <param name="next">The secret with its new content.</param>
    /// <param name="isHotReload">Whether running containers are to get the content.</param>
    public static ClusterError? CheckUpdate(StoreView view, SecretSpec next, bool isHotReload)
    {
        IEnumerable<ServiceRecord> users = SecretRevisions
            .Of(view, next.Kind, next.Name)
            .SelectMany(revision => view.ServicesOfSecret(revision.Id))
            .Where(static service => service is { Removing: false, Spec.Container.OneOff: null });
        foreach (ServiceRecord service in users)
        {
            SecretReference? reference = service.Spec.Container.Secrets.FirstOrDefault(one =>
                one.IsVariable && one.Kind == next.Kind && one.Name == next.Name
            );
            if (reference is null)
            {
                continue;
            }

            if (isHotReload)
            {
                return ClusterError.FailedPrecondition(
                    $"service {service.Spec.Name} has secret {next.Name} as the variable {reference.Variable}, "
                        + "which cannot change in a running container: leave out --refresh live"
                );
            }

            // The nodes check a template when they have expanded it.
            if (!next.IsTemplate && SecretVariable.CheckContent(reference, next.Content.AsSpan()) is { } error)
            {
                return error with { Message = $"service {service.Spec.Name}: {error.Message}" };
            }
        }

        return null;
    }
}
