using Cluster.Agent.Runtime;

namespace Cluster.Agent.Standalone;

/// <summary>The runtime as the cluster's agent sees it: standalone containers are hidden.</summary>
internal sealed class ClusterRuntime(IContainerRuntime runtime, Func<TaskId, bool> isLocal) : IContainerRuntime
{
    /// <summary>
    /// A standalone container that is just being removed may be listed; the agent then finds nothing left of it.
    /// </summary>
    public async Task<IReadOnlyList<RuntimeTask>> ListAsync(CancellationToken ct) =>
        [.. (await runtime.ListAsync(ct)).Where(task => !isLocal(task.TaskId))];

    public async Task<IReadOnlyList<TaskUsage>> ReadUsageAsync(CancellationToken ct) =>
        [.. (await runtime.ReadUsageAsync(ct)).Where(usage => !isLocal(usage.TaskId))];

    public Task<HealthCheckConfig?> PrepareAsync(ContainerPlan plan, CancellationToken ct) => runtime.PrepareAsync(plan, ct);

    public Task<int> StartAsync(TaskId taskId, CancellationToken ct) => runtime.StartAsync(taskId, ct);

    public Task<ContainerExit> WaitAsync(TaskId taskId, CancellationToken ct) => runtime.WaitAsync(taskId, ct);

    public Task<HealthResult> CheckHealthAsync(TaskId taskId, HealthCheckConfig plan, CancellationToken ct) =>
        runtime.CheckHealthAsync(taskId, plan, ct);

    public Task<int> ExecAsync(TaskId taskId, ExecPlan plan, IExecClient client, CancellationToken ct) => runtime.ExecAsync(taskId, plan, client, ct);

    public Task CarryAsync(TaskId taskId, IExecClient people, CancellationToken ct) => runtime.CarryAsync(taskId, people, ct);

    public Task ReloadSecretsAsync(TaskId taskId, ValueList<ContainerSecret> files, CancellationToken ct) =>
        runtime.ReloadSecretsAsync(taskId, files, ct);

    public Task StopAsync(TaskId taskId, StopOptions options, CancellationToken ct) => runtime.StopAsync(taskId, options, ct);

    public Task SignalAsync(TaskId taskId, string signal, CancellationToken ct) => runtime.SignalAsync(taskId, signal, ct);

    public Task FinishAsync(TaskId taskId, CancellationToken ct) => runtime.FinishAsync(taskId, ct);

    public Task RemoveAsync(TaskId taskId, CancellationToken ct) => runtime.RemoveAsync(taskId, ct);

    public Task RemoveLogsAsync(TaskId taskId, CancellationToken ct) => runtime.RemoveLogsAsync(taskId, ct);

    public IAsyncEnumerable<ContainerLogLine> ReadLogsAsync(TaskId taskId, LogQuery query, CancellationToken ct) =>
        runtime.ReadLogsAsync(taskId, query, ct);
}
