using TaskStatus = Cluster.Model.Objects.TaskStatus;

namespace Cluster.Model.Health;

/// <summary>
/// Reads causes from the texts of versions 0.1.0 and 0.2.0, which state none. This is the only code that depends on
/// their wording. The texts are copies on purpose: they must not follow a change of today's messages.
/// </summary>
public static class ReleasedMessages
{
    private const string Dependency = "its dependency ";

    private static readonly string[] UpdatePrefixes = ["paused: ", "paused on request: ", "rolled back: "];

    private static readonly (string Text, TaskCause Cause)[] TaskErrors =
    [
        ("out of memory, the kernel killed it at its memory limit", TaskCause.OutOfMemory),
        ("out of memory, the kernel killed it because its node had no memory left", TaskCause.NodeOutOfMemory),
        ("the kernel had killed one of its processes earlier for lack of memory", TaskCause.EarlierOutOfMemory),
        ("the image has no variant for ", TaskCause.NoImageForPlatform),
        ("No such image: ", TaskCause.NoImage),
        ("waits for its volume", TaskCause.AwaitingVolume),
        ("stopped to protect its volume", TaskCause.Fenced),
        ("stopped because the machine shut down", TaskCause.NodeShutdown),
    ];

    public static TaskCause CauseOf(TaskStatus status) =>
        status.Message switch
        {
            "healthy" => TaskCause.Healthy,
            "unhealthy" => TaskCause.Unhealthy,
            "health: starting" => TaskCause.AwaitingHealth,
            "started, listens on no published port yet" => TaskCause.AwaitingPort,
            _ => status.Error.Length == 0 ? TaskCause.Other : CauseOfTaskError(status.Error),
        };

    public static UpdateCause CauseOf(UpdateStatus update)
    {
        string message = update.Message;
        if (!update.IsPaused && !update.IsRollback)
        {
            return UpdateCause.None;
        }

        bool isRolledBackByUser = message is "rolled back on request" or "rolled back: aborted on request";
        if (isRolledBackByUser || message.StartsWith("paused on request", StringComparison.Ordinal))
        {
            return UpdateCause.User;
        }

        return DetailOf(update) switch
        {
            var detail when detail == message && !update.IsPaused => UpdateCause.None,
            var detail when detail.StartsWith(Dependency, StringComparison.Ordinal) => UpdateCause.Dependency,
            var detail when detail.StartsWith("the new tasks ", StringComparison.Ordinal) => UpdateCause.Responses,
            _ => UpdateCause.Tasks,
        };
    }

    /// <summary>Returns the update's message without the words that repeat its state.</summary>
    public static string DetailOf(UpdateStatus update)
    {
        string? prefix = Array.Find(UpdatePrefixes, one => update.Message.StartsWith(one, StringComparison.Ordinal));
        return update.Message[(prefix?.Length ?? 0)..];
    }

    public static string? FailedDependencyOf(UpdateStatus update) =>
        CauseOf(update) == UpdateCause.Dependency ? DetailOf(update)[Dependency.Length..].Split(' ')[0] : null;

    /// <summary>Returns the reason code of an API error, or null.</summary>
    public static string? ReasonOfError(string message) =>
        message switch
        {
            "step: missing, or not known to this version" => ErrorReasons.UpgradeNeeded,
            _ => message.Contains("try again", StringComparison.Ordinal) ? ErrorReasons.NotYet : null,
        };

    private static TaskCause CauseOfTaskError(string error)
    {
        // The rest is the output of the check, which may contain anything.
        if (error.StartsWith("unhealthy", StringComparison.Ordinal))
        {
            return TaskCause.Unhealthy;
        }

        int known = Array.FindIndex(TaskErrors, one => error.Contains(one.Text, StringComparison.Ordinal));
        return known < 0 ? TaskCause.Other : TaskErrors[known].Cause;
    }
}
