using Cluster.Agent.Networking;

namespace Cluster.Network.NameServer;

/// <summary>Answers the DNS queries of this node's tasks, in this process or in one that outlives it.</summary>
internal interface INameServer : IDisposable
{
    /// <summary>Completes when the tasks of an earlier daemon are known. Await it before using any task.</summary>
    Task Ready { get; }

    void UseClusterNames(NetworkTable table);

    void UseLocalNames(NetworkTable table);

    ServedTask? Find(TaskId taskId);

    /// <summary>Takes ownership of the task's sockets, and closes those that it had for the same id.</summary>
    void Add(ServedTask task);

    /// <summary>Closes the task's sockets, which would otherwise keep its namespace alive.</summary>
    void Remove(TaskId taskId);
}
