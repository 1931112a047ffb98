namespace Cluster.Model.Health;

/// <summary>What the message and the error of a task's status mean. The numbers are stored and sent.</summary>
public enum TaskCause : byte
{
    Unspecified = 0,

    /// <summary>The state says all that decisions need.</summary>
    Other = 1,

    /// <summary>The container runs, and has not passed its health check yet.</summary>
    AwaitingHealth = 2,

    /// <summary>The container has no check, and listens on none of its published or routed ports yet.</summary>
    AwaitingPort = 3,

    /// <summary>The task gets a node as soon as its volume has moved.</summary>
    AwaitingVolume = 4,

    /// <summary>The container has checks, and passes them.</summary>
    Healthy = 5,

    /// <summary>The container fails its readiness check, or has not passed it yet.</summary>
    NotReady = 6,

    /// <summary>The container fails its health check, and keeps running until the leader has it restarted.</summary>
    AwaitingRestart = 7,

    /// <summary>The container is being stopped, or was stopped, for failed health checks.</summary>
    Unhealthy = 8,

    /// <summary>The kernel killed it at its memory limit.</summary>
    OutOfMemory = 9,
    NodeOutOfMemory = 10,

    /// <summary>The program exited by itself, some time after the kernel had killed one of its processes.</summary>
    EarlierOutOfMemory = 11,
    NoImage = 12,
    NoImageForPlatform = 13,

    /// <summary>Its node stopped it because its volume may fail over.</summary>
    Fenced = 14,

    /// <summary>Its node stopped it to replicate its volume before a shutdown.</summary>
    NodeShutdown = 15,

    /// <summary>The container has exited. The task ends if a leader acknowledges this, and restarts otherwise.</summary>
    Exited = 16,

    /// <summary>Its node restarts the container without a leader, and the new one is not ready yet.</summary>
    Restarting = 17,

    /// <summary>A member gets a node as soon as the previous task of its slot has released its address or its place.</summary>
    AwaitingPredecessor = 18,

    /// <summary>Its node stopped it, because it used too much memory, disk space or processes. The error says which.</summary>
    Evicted = 19,
}

/// <summary>The leader's decision on a task with <see cref="TaskCause.AwaitingRestart"/>. The numbers are stored.</summary>
public enum UnhealthyAction : byte
{
    /// <summary>It waits without traffic.</summary>
    Wait = 0,

    /// <summary>It waits, and gets traffic because no task of its service is ready.</summary>
    Serve = 1,
    Restart = 2,
}
