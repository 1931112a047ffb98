using System.Globalization;
using Cluster.Containers.Containerd;
using Cluster.Containers.Wire.Tasks;
using Grpc.Core;
using Status = Cluster.Containers.Wire.Tasks.Status;

namespace Cluster.LabTests.Labs;

/// <summary>A container as containerd and the kernel have it, with the words of <c>ctr tasks list</c>.</summary>
internal sealed record ContainerRow(string Host, string Id, int ProcessId, string State)
{
    /// <summary>For a containerd that is about to start, or that does not know at once how a container is.</summary>
    private static readonly TimeSpan Timeout = Eventually.Patience;

    /// <summary>Reads a line of <c>ctr tasks list</c>.</summary>
    public static ContainerRow Parse(string host, string line)
    {
        var fields = line.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        return new ContainerRow(host, fields[0], int.Parse(fields[1], CultureInfo.InvariantCulture), fields[2]);
    }

    /// <summary>Asks containerd itself: the program takes a quarter of a second of a processor for it.</summary>
    public static async Task<IReadOnlyList<ContainerRow>> ListAsync(LabHost host, CancellationToken ct)
    {
        using ContainerdClient client = host.ConnectToContainerd();
        ListTasksResponse answer = new();
        await Eventually.HoldsAsync($"containerd answers on {host.Name}", Timeout, async token =>
        {
            try
            {
                answer = await client.Tasks.ListAsync(new ListTasksRequest(), cancellationToken: token);
                return answer.Tasks.FirstOrDefault(task => task.Status == Status.Unknown) is { } silent ? $"the shim of {silent.Id} is silent" : null;
            }
            catch (RpcException e) when (ContainerdFailure.IsUnavailable(e))
            {
                return e.Message;
            }
        }, ct);
        return [.. answer.Tasks.Select(task => new ContainerRow(host.Name, task.Id, (int)task.Pid, task.Status.ToString().ToUpperInvariant()))];
    }
}
