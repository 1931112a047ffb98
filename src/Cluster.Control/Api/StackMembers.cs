namespace Cluster.Control.Api;

/// <summary>Finds the members of a stack: all objects with its label, however they were created.</summary>
public static class StackMembers
{
    public static IEnumerable<ServiceRecord> ServicesOf(StoreView view, string stack) =>
        view.Services.Where(service => IsOf(stack, service.Spec.Labels));

    public static IEnumerable<NetworkRecord> NetworksOf(StoreView view, string stack) =>
        view.Networks.Where(network => IsOf(stack, network.Spec.Labels));

    public static IEnumerable<SecretRecord> SecretsOf(StoreView view, string stack) => view.Secrets.Where(file => IsOf(stack, file.Labels));

    /// <summary>
    /// Returns the stack to which a record belongs, or null if there is none. A replaced revision of a secret or config
    /// belongs only to its remaining users.
    /// </summary>
    public static string? StackOf(object? row)
    {
        Labels? labels = row switch
        {
            ServiceRecord service => service.Spec.Labels,
            NetworkRecord network => network.Spec.Labels,
            SecretRecord { IsReplaced: false } file => file.Labels,
            _ => null,
        };
        return labels?.Get(StackRecord.Label);
    }

    public static bool IsOf(string stack, Labels labels) => labels.Get(StackRecord.Label) == stack;
}
