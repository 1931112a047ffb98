namespace Cluster.Agent.Session;

/// <summary>The agent's client for the managers' dispatcher. One caller and one session at a time.</summary>
public interface IDispatcherClient
{
    /// <summary>
    /// Tries the known managers in turn, with back-off, until one accepts this node or the token is cancelled.
    /// </summary>
    /// <param name="helloAsync">Is called before each attempt.</param>
    /// <param name="ct">Ends the attempts, and the session.</param>
    /// <exception cref="NodeRefusedException">The managers report that this node is not a member of the cluster;
    /// retrying is pointless.</exception>
    Task<IDispatcherSession> OpenAsync(Func<CancellationToken, Task<SessionHello>> helloAsync, CancellationToken ct);
}

/// <summary>A session that a manager has accepted. Disposing it ends the session.</summary>
public interface IDispatcherSession : IAsyncDisposable
{
    /// <summary>The manager's address, for use in messages.</summary>
    string Manager { get; }

    SessionWelcome Welcome { get; }

    /// <summary>
    /// Returns the manager's messages in order, until it ends the session. May be enumerated only once.
    /// </summary>
    /// <exception cref="SessionLostException">The connection broke, or the manager sent a malformed
    /// message.</exception>
    IAsyncEnumerable<ManagerMessage> ReadAsync(CancellationToken ct);

    /// <summary>One call at a time.</summary>
    /// <exception cref="SessionLostException">The connection broke.</exception>
    Task SendAsync(AgentMessage message, CancellationToken ct);

    /// <summary>
    /// Streams log lines to the manager as fast as it reads them. Completes when the lines end or the manager closes
    /// the subscription.
    /// </summary>
    /// <exception cref="SessionLostException">The connection broke.</exception>
    Task PublishLogsAsync(string subscriptionId, IAsyncEnumerable<TaskLogLines> lines, CancellationToken ct);

    /// <summary>
    /// Connects an exec client with its command, and reports the exit code or the reason why the command cannot run.
    /// </summary>
    /// <exception cref="SessionLostException">The connection broke.</exception>
    Task ServeExecAsync(string execId, Func<Runtime.IExecClient, CancellationToken, Task<int>> run, CancellationToken ct);
}

/// <summary>The next lines of a task's log.</summary>
/// <param name="IsEnd">No more lines of this task follow.</param>
/// <param name="Error">The reason why lines are missing. Null if none are.</param>
public sealed record TaskLogLines(Model.Ids.TaskId TaskId, IReadOnlyList<Runtime.ContainerLogLine> Lines, bool IsEnd, string? Error);

/// <summary>The session has ended; open another.</summary>
public sealed class SessionLostException(string message, Exception? cause = null) : Exception(message, cause);

/// <summary>Every manager reports that this node is no longer a member of the cluster.</summary>
public sealed class NodeRefusedException(string message, Exception? cause = null) : Exception(message, cause);
