using Cluster.Agent.Networking;
using Cluster.Network.Discovery;
using Cluster.Network.Dns;
using Cluster.Network.Namespaces;
using Microsoft.Extensions.Logging;

namespace Cluster.Network.NameServer;

/// <summary>
/// Answers queries in this process: in the name server process, and in a network driver that was given none. One
/// thread at a time may call it.
/// </summary>
internal sealed class InProcessNameServer(NetworkOptions options, ILogger logger) : INameServer
{
    private readonly NamespaceStore _namespaces = new(options.TaskNamespaceDirectory);
    private readonly Nameservers _ofNode = new(options.ResolverFiles);
    private readonly DnsQuota _quota = new(options.TimeProvider, logger);
    private readonly NodeNames _names = new();
    private readonly Dictionary<TaskId, (ServedTask Task, CancellationTokenSource Stopping)> _tasks = [];

    public Task Ready => Task.CompletedTask;

    public IReadOnlyList<ServedTask> Tasks => [.. _tasks.Values.Select(static served => served.Task)];

    public void UseClusterNames(NetworkTable table) => _names.UseCluster(table);

    public void UseLocalNames(NetworkTable table) => _names.UseLocal(table);

    public ServedTask? Find(TaskId taskId) => _tasks.GetValueOrDefault(taskId).Task;

    public void Add(ServedTask task)
    {
        Remove(task.Id);
        CancellationTokenSource stopping = new();
        _tasks.Add(task.Id, (task, stopping));

        // The listener handles all of its failures.
        _ = task.Listener.RunAsync(ServerOf(task).AnswerAsync, options.TimeProvider, stopping.Token);
    }

    public void Remove(TaskId taskId)
    {
        if (!_tasks.Remove(taskId, out (ServedTask Task, CancellationTokenSource Stopping) served))
        {
            return;
        }

        served.Stopping.Cancel();
        served.Task.Listener.Dispose();
        served.Stopping.Dispose();
    }

    /// <summary>Removes the tasks that ended without this server being told, as after a downgrade.</summary>
    public void RemoveEndedTasks()
    {
        foreach (ServedTask task in Tasks.Where(task => !File.Exists(_namespaces.PathOf(task.Id.ToString()))))
        {
            Remove(task.Id);
        }
    }

    public void Dispose()
    {
        foreach (ServedTask task in Tasks)
        {
            Remove(task.Id);
        }
    }

    private TaskNameServer ServerOf(ServedTask task)
    {
        if (task.Upstream.IsEmpty)
        {
            DnsForwarder? fromNode = task.IsInternal ? null : new(task.Id, _quota, options.TimeProvider);
            return new TaskNameServer(task.Id, task.Networks, _ofNode.OfNode, () => _names.All, fromNode);
        }

        SocketOpener opener = new(work => _namespaces.RunAsync(task.Id.ToString(), work));
        DnsForwarder fromTask = new(task.Id, _quota, options.TimeProvider, inPlace: opener.OpenAsync);
        return new TaskNameServer(task.Id, task.Networks, () => task.Upstream, () => _names.All, fromTask);
    }
}
