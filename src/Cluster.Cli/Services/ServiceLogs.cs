using Cluster.Api.V1;
using Cluster.Client.Services;
using Cluster.Client.Stacks;
using Grpc.Core;
using LogStream = Cluster.Client.Services.LogStream;

namespace Cluster.Cli.Services;

/// <summary>Prints the logs of services or of a task, with each line prefixed by its source.</summary>
internal sealed class ServiceLogs(CliContext context, DaemonConnection daemon, LogText text)
{
    /// <summary>Whether to add the logs of removed services that had the same name.</summary>
    public bool IncludesRemoved { get; init; }

    /// <summary>Whether to print only the lines, without prefixes.</summary>
    public bool IsRaw { get; init; }

    public bool NoTaskIds { get; init; }

    public bool NoResolve { get; init; }

    public bool NoTrunc { get; init; }

    /// <param name="target">A service, or else a task, or else a removed one of either.</param>
    /// <param name="request">Selects the log lines.</param>
    /// <param name="ct">Stops the output.</param>
    public async Task PrintAsync(string target, SubscribeLogsRequest request, CancellationToken ct)
    {
        if (await TargetAsync(target, request, ct) is { } service)
        {
            await PrintAsync([(request, service)], ct);
            return;
        }

        request.Search.Names.Add(target);
        if (await TryPrintRemovedAsync(request, ct)) return;
        throw new CliException(await daemon.SuggestServicesAsync(target, ct) ?? $"no service or task has the name, id or id prefix '{target}'");
    }

    /// <summary>Prints the logs of several services, merged by time.</summary>
    public async Task PrintAsync(IReadOnlyList<Service> services, SubscribeLogsRequest request, CancellationToken ct)
    {
        SubscribeLogsRequest merged = new(request);
        merged.Search.ServiceIds.Add(services.Select(static service => service.Id));
        try
        {
            await PrintAsync([(merged, null)], ct);
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.InvalidArgument)
        {
            // An older manager serves one service in a call.
            await PrintAsync([.. services.Select(service => (new SubscribeLogsRequest(request) { ServiceId = service.Id }, (Service?)service))], ct);
        }
    }

    /// <summary>Prints the logs that the request selects by name or stack. Returns false if no node has any.</summary>
    public async Task<bool> TryPrintRemovedAsync(SubscribeLogsRequest request, CancellationToken ct)
    {
        try
        {
            return await PrintAsync([(new SubscribeLogsRequest(request) { Follow = false }, null)], ct);
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.InvalidArgument)
        {
            return false; // an older manager knows only existing services
        }
    }

    /// <summary>Followed streams are read at once, and others one after the other. A failure ends all.</summary>
    /// <returns>Whether a node has a log of a removed task.</returns>
    private async Task<bool> PrintAsync((SubscribeLogsRequest Request, Service? Service)[] streams, CancellationToken ct)
    {
        using SemaphoreSlim turn = new(1);
        bool hasRetained = false;
        int atOnce = streams is [{ Request.Follow: true }, ..] ? streams.Length : 1;
        try
        {
            await Parallel.ForEachAsync(streams, new ParallelOptions { MaxDegreeOfParallelism = atOnce, CancellationToken = ct }, ReadAsync);
            return hasRetained;
        }
        finally
        {
            await text.EndAsync();
        }

        async ValueTask ReadAsync((SubscribeLogsRequest Request, Service? Service) stream, CancellationToken ending)
        {
            LogPrefixes prefixes = new(daemon, stream.Service, NoTaskIds, NoResolve, NoTrunc);
            await new LogStream(context, daemon, stream.Request).ReadAsync(async batch =>
            {
                await turn.WaitAsync(ending);
                try
                {
                    hasRetained |= batch.HasRetained;
                    await WriteAsync(batch, prefixes, ending);
                }
                finally
                {
                    turn.Release();
                }
            }, ending);
        }
    }

    private async Task WriteAsync(LogBatch batch, LogPrefixes prefixes, CancellationToken ct)
    {
        foreach (TaskLogSource source in batch.Sources) prefixes.Add(source);
        foreach (LogLine line in batch.Lines)
            await text.WriteAsync(line, IsRaw ? new LogOrigin() : await prefixes.OfAsync(line, ct));

        foreach (string note in batch.Notes.Concat(batch.Warnings)) await context.Error.WriteLineAsync($"cluster: {Visible.Value(note)}");
        await text.FlushAsync();
    }

    /// <summary>Names the target in the request, and returns its service. Null if it has no record.</summary>
    private async Task<Service?> TargetAsync(string target, SubscribeLogsRequest request, CancellationToken ct)
    {
        try
        {
            Service service = (await daemon.GetServiceAsync(target, ct)).Service;
            request.ServiceId = service.Id;
            if (IncludesRemoved) request.Search.Names.Add(service.Spec.Name);
            return service;
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.NotFound)
        {
            if (await FindTaskAsync(target, ct) is not { } task) return null;
            request.TaskId = task.Id;
            return (await daemon.GetServiceAsync(task.ServiceId, ct)).Service;
        }
    }

    private async Task<Api.V1.Task?> FindTaskAsync(string target, CancellationToken ct)
    {
        try
        {
            return (await daemon.CallAsync(() => daemon.Control.GetTaskAsync(new GetTaskRequest { Task = target }, daemon.Soon(ct)))).Task;
        }
        catch (RpcException e) when (e.StatusCode is StatusCode.NotFound)
        {
            return null;
        }
    }
}
