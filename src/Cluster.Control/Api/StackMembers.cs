namespace Cluster.Control.Commands;

/// <summary>What belongs to a stack: all that has its label, whoever made it.</summary>
public static class StackMembers
{
    public static IEnumerable<ServiceRecord> ServicesOf(StoreView view, string stack) =>
        view.Services.Where(service => IsOf(stack, service.Spec.Labels));

    public static IEnumerable<NetworkRecord> NetworksOf(StoreView view, string stack) =>
        view.Networks.Where(network => IsOf(stack, network.Spec.Labels));

    public static IEnumerable<FileRecord> FilesOf(StoreView view, string stack) => view.Files.Where(file => IsOf(stack, file.Labels));

    /// <summary>The stack that a row belongs to; null: none. What a secret or config was before belongs to those who still use it.</summary>
    public static string? StackOf(object? row)
    {
        Labels? labels = row switch
        {
            ServiceRecord service => service.Spec.Labels,
            NetworkRecord network => network.Spec.Labels,
            FileRecord { IsReplaced: false } file => file.Labels,
            _ => null,
        };
        return labels?.Get(StackRecord.Label);
    }

    public static bool IsOf(string stack, Labels labels) => labels.Get(StackRecord.Label) == stack;
}
