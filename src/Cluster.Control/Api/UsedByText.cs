namespace Cluster.Control.Commands;

/// <summary>Who keeps a network, a secret or a config from being removed, in words for the refusal.</summary>
internal static class UserList
{
    private const int Shown = 5;

    /// <param name="services">Those that use it now.</param>
    /// <param name="uses">For tasks that outlive a change of their service: whether those of a template use it.</param>
    public static string Of(StoreView view, IEnumerable<ServiceRecord> services, Func<TaskTemplate, bool> uses)
    {
        string[] names = [.. services.Select(static service => service.Removing ? $"{service.Spec.Name} (being removed)" : service.Spec.Name)
            .Distinct().Order(StringComparer.Ordinal)];
        if (names.Length > 0) return Describe(names);

        // Few services change, and few of their tasks are left: this is looked for only when a removal is refused.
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
