using Cluster.Api.V1;
using Cluster.Model.Objects;
using Grpc.Core;

namespace Cluster.Client.Stacks;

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
        [.. (await daemon.ListServicesAsync(ct)).Where(row => StackOf(row.Service.Spec) == stack.Name)];

    /// <summary>The same with less of each service.</summary>
    public static async Task<IEnumerable<(Model.Objects.ServiceSummary Service, ServiceCounts Counts)>> ListStackSummariesAsync(
        this DaemonConnection daemon, Stack stack, CancellationToken ct) =>
        (await daemon.ListServiceSummariesAsync(ct)).Where(row => row.Service.Labels.Match($"{StackRecord.Label}={stack.Name}"));

    /// <summary>
    /// The error for a name that is no service's, but a stack's, or one that a service has in its Compose file. Null if
    /// it is neither.
    /// </summary>
    public static async Task<string?> SuggestServicesAsync(this DaemonConnection daemon, string name, CancellationToken ct)
    {
        try
        {
            IEnumerable<Stack> stacks = (await daemon.Control.ListStacksAsync(new(), daemon.Briefly(ct))).Stacks.Select(static row => row.Stack);
            ServiceSpec[] services = [.. (await daemon.ListServicesAsync(ct)).Select(static row => row.Service.Spec)];
            if (stacks.Any(stack => stack.Name == name))
                return Names(spec => StackOf(spec) == name) is { Length: > 0 } members
                    ? $"{name} is a stack: name one of its services: {members}"
                    : $"{name} is a stack without services";
            return Names(spec => spec.Name == $"{StackOf(spec)}_{name}") is { Length: > 0 } meant
                ? $"no such service: {name}; services of a stack begin with its name: {meant}"
                : null;

            string Names(Func<ServiceSpec, bool> fits) =>
                string.Join(", ", services.Where(fits).Select(static spec => spec.Name).Order(StringComparer.Ordinal));
        }
        catch (RpcException) when (!ct.IsCancellationRequested)
        {
            return null;
        }
    }

    private static string? StackOf(ServiceSpec spec) => spec.Labels.GetValueOrDefault(StackRecord.Label);
}
