using Cluster.Api.V1;
using Cluster.Model.Objects;
using Grpc.Core;

namespace Cluster.Cli.Stacks;

/// <summary>Queries that the stack commands share.</summary>
internal static class StackQueries
{
    /// <param name="daemon">The daemon to ask.</param>
    /// <param name="stack">A name, id or id prefix.</param>
    public static async Task<Stack> GetStackAsync(this DaemonConnection daemon, string stack, CancellationToken ct) =>
        (await daemon.CallAsync(() => daemon.Control.GetStackAsync(new GetStackRequest { Stack = stack }, daemon.Soon(ct)))).Stack.Stack;

    /// <summary>Returns the services that have the stack's label.</summary>
    public static async Task<IReadOnlyList<(Service Service, ServiceCounts Counts)>> ListStackServicesAsync(
        this DaemonConnection daemon, Stack stack, CancellationToken ct) =>
        [.. (await daemon.ListServicesAsync(ct)).Where(row => row.Service.Spec.Labels.GetValueOrDefault(StackRecord.Label) == stack.Name)];

    /// <summary>The error for a stack's name where a service is expected; null if no such stack is known.</summary>
    public static async Task<string?> DescribeStackAsync(this DaemonConnection daemon, string name, CancellationToken ct)
    {
        try
        {
            CallOptions shortly = daemon.Briefly(ct);
            Stack stack = (await daemon.Control.GetStackAsync(new GetStackRequest { Stack = name }, shortly)).Stack.Stack;
            if (stack.Name != name) return null;
            string services = string.Join(", ", (await daemon.ListStackServicesAsync(stack, ct))
                .Select(static row => row.Service.Spec.Name).Order(StringComparer.Ordinal));
            return $"{name} is a stack{(services.Length > 0 ? $": name one of its services: {services}" : " without services")}";
        }
        catch (RpcException) when (!ct.IsCancellationRequested)
        {
            return null;
        }
    }
}
