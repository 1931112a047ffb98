using Cluster.Containers.Containerd;
using Cluster.Containers.Files;
using Cluster.Containers.Logs;
using Cluster.Containers.Volumes;
using Cluster.Containers.Wire.Containers;
using Cluster.Containers.Wire.Leases;
using Cluster.Containers.Wire.Snapshots;
using Cluster.Containers.Wire.Tasks;
using Grpc.Core;

namespace Cluster.Containers.Runtime;

/// <summary>Finds everything that tasks have on this machine, in containerd's namespace and in the node's directories.</summary>
internal sealed class TaskInventory(ContainerdClient client, TaskCalls tasks, VolumeStore volumes, EtcFiles files, LogCollector logs)
{
    public async Task<IReadOnlyList<RuntimeTask>> ListAsync(CancellationToken ct)
    {
        SortedDictionary<TaskId, RuntimeTask> found = [];
        IReadOnlyList<Container> containers = await client.ListContainersAsync(ct);
        foreach (string name in await NamesAsync(containers, ct)) Note(found, name);
        Dictionary<string, HealthCheckConfig?> health = containers.ToDictionary(container => container.Id, HealthNote.Read, StringComparer.Ordinal);
        foreach (Process process in await tasks.ListPatientlyAsync(ct))
        {
            // The container's id is in Id here; ContainerId is empty in containerd's answer.
            if (!TryTaskId(process.Id, out TaskId taskId)) continue;
            RuntimeTaskState state = TaskCalls.StateOf(process.Status);
            found[taskId] = new RuntimeTask(taskId, state, (int)process.Pid, state == RuntimeTaskState.Stopped ? (int)process.ExitStatus : null)
            {
                Health = health.GetValueOrDefault(process.Id),
            };
        }

        return [.. found.Values];
    }

    public Task<IReadOnlyList<Info>> SnapshotsAsync(CancellationToken ct) => client.ListSnapshotsAsync(ct);

    private async Task<List<string>> NamesAsync(IReadOnlyList<Container> containers, CancellationToken ct)
    {
        List<string> names = [.. files.Names(), .. logs.Names(), .. volumes.AnonymousOwners()];
        names.AddRange(containers.Select(container => container.Id));
        names.AddRange((await SnapshotsAsync(ct)).Where(snapshot => snapshot.Kind == Kind.Active).Select(snapshot => snapshot.Name));
        foreach (Lease lease in (await client.Leases.ListAsync(new ListRequest(), cancellationToken: ct)).Leases)
        {
            if (lease.Id.StartsWith(TaskSnapshots.LeasePrefix, StringComparison.Ordinal)) names.Add(lease.Id[TaskSnapshots.LeasePrefix.Length..]);
        }

        return names;
    }

    private static void Note(SortedDictionary<TaskId, RuntimeTask> found, string name)
    {
        if (TryTaskId(name, out TaskId taskId)) found.TryAdd(taskId, new RuntimeTask(taskId, RuntimeTaskState.Absent, 0, null));
    }

    private static bool TryTaskId(string name, out TaskId taskId) => TaskId.TryParse(name, out taskId) && !taskId.IsNone;
}
