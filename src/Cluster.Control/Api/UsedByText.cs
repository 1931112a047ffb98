namespace Cluster.Control.Api;

/// <summary>
/// Describes, for an error message, the users that prevent the removal of a network, secret or config.
/// </summary>
internal static class UsedByText
{
    private const int Shown = 5;

    /// <param name="services">The services that use the object now.</param>
    /// <param name="uses">Whether tasks of a template use the object; needed for tasks that outlive a change of their
    /// service.</param>
    public static string Of(StoreView view, IEnumerable<ServiceRecord> services, Func<TaskTemplate, bool> uses)
    {
        string[] names = [.. services.Select(static service => service.Removing ? $"{service.Spec.Name} (being removed)" : service.Spec.Name)
            .Distinct().Order(StringComparer.Ordinal)];
        if (names.Length > 0) return Describe(names);

        // Few services change and few of their old tasks remain. This search runs only when a removal is rejected.
        names = [.. view.Services.Where(service => view.TasksOfService(service.Id).Any(task => IsUser(view, task, uses)))
            .Select(static service => service.Spec.Name).Order(StringComparer.Ordinal)];
        return names.Length > 0
            ? $"tasks from before the last change of {Describe(names)}: try again when they have stopped"
            : "tasks that have not ended yet: try again soon";
    }

    private static bool IsUser(StoreView view, TaskRecord task, Func<TaskTemplate, bool> uses) =>
        !task.IsOver && view.GetTemplate(task.Template) is { } template && uses(template);

    private static string Describe(string[] names)
    {
        string noun = names.Length == 1 ? "service" : "services";
        return $"{noun} {string.Join(", ", names.Take(Shown))}{(names.Length > Shown ? $" and {names.Length - Shown} more" : "")}";
    }
}
