using Cluster.Api.V1;
using Cluster.Cli.Stacks;
using Grpc.Core;

namespace Cluster.Cli.Services;

/// <summary>Prints the logs of a service or task, with each line prefixed by its source.</summary>
internal sealed class ServiceLogs(CliContext context, DaemonConnection daemon, LogText text)
{
    /// <summary>Whether to print only the lines, without prefixes.</summary>
    public bool IsRaw { get; init; }

    public bool NoTaskIds { get; init; }

    public bool NoResolve { get; init; }

    public bool NoTrunc { get; init; }

    /// <param name="target">A service, or else a task.</param>
    /// <param name="request">Selects the log lines.</param>
    /// <param name="ct">Stops the output.</param>
    public async Task PrintAsync(string target, SubscribeLogsRequest request, CancellationToken ct)
    {
        LogPrefixes prefixes = await TargetAsync(target, request, ct);
        try
        {
            await new LogStream(context, daemon, request).ReadAsync(batch => WriteAsync(batch, prefixes, ct), ct);
        }
        finally
        {
            await text.EndAsync();
        }
    }

    private async Task WriteAsync(LogBatch batch, LogPrefixes prefixes, CancellationToken ct)
    {
        foreach (LogLine line in batch.Lines)
        {
            string prefix = IsRaw ? "" : await prefixes.OfAsync(line, ct);
            await text.WriteAsync(line, prefix);
        }

        foreach (string note in batch.Notes) await context.Error.WriteLineAsync($"cluster: {Visible.Value(note)}");
        await context.Output.FlushAsync(ct);
    }

    private async Task<LogPrefixes> TargetAsync(string target, SubscribeLogsRequest request, CancellationToken ct)
    {
        Service service;
        try
        {
            service = (await daemon.GetServiceAsync(target, ct)).Service;
            request.ServiceId = service.Id;
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.NotFound)
        {
            Api.V1.Task task = await FindTaskAsync(target, ct);
            request.TaskId = task.Id;
            service = (await daemon.GetServiceAsync(task.ServiceId, ct)).Service;
        }

        return new LogPrefixes(daemon, service, NoTaskIds, NoResolve, NoTrunc);
    }

    private async Task<Api.V1.Task> FindTaskAsync(string target, CancellationToken ct)
    {
        try
        {
            return (await daemon.CallAsync(() => daemon.Control.GetTaskAsync(new GetTaskRequest { Task = target }, daemon.Soon(ct)))).Task;
        }
        catch (RpcException e) when (e.StatusCode is StatusCode.NotFound)
        {
            throw new CliException(
                await daemon.SuggestServicesAsync(target, ct) ?? $"no service or task has the name, id or id prefix '{target}'");
        }
    }
}
