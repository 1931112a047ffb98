using System.Text;
using Cluster.Api.V1;
using Cluster.DockerApi.Streams;
using Cluster.DockerFormat.Usage;
using Grpc.Core;

namespace Cluster.DockerApi.Containers;

/// <summary>
/// Serves the processes and resource usage of local containers, including tasks: <c>/containers/{id}/top</c> and
/// <c>…/stats</c>.
/// </summary>
internal sealed class ProcessRoutes(NodeConnection node)
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    private readonly StandaloneContainerClient _own = new(node);

    public void AddTo(Router router)
    {
        router.Get("/containers/{id}/top", _own.Answer(ListAsync));
        router.Get("/containers/{id}/stats", _own.Answer(MeasureAsync));
    }

    private async Task ListAsync(ApiCall call)
    {
        ExecStart start = new() { TaskId = await _own.IdOfAsync(call["id"], call.Ct), ListProcesses = true };
        if (call.Query("ps_args") is not "-ef" and var arguments)
            start.Command.Add(arguments.Split(' ', StringSplitOptions.RemoveEmptyEntries));
        CommandResponse created = await node.Containers.CreateCommandAsync(new CreateCommandRequest { Start = start }, node.Soon(call.Ct));
        using AsyncDuplexStreamingCall<ExecInput, ExecOutput> process = node.Containers.RunInContainer(cancellationToken: call.Ct);
        await process.RequestStream.WriteAsync(new ExecInput { Start = new ExecStart { TaskId = created.Command.Id } }, call.Ct);
        StringBuilder table = new();
        while (await process.ResponseStream.MoveNext(call.Ct) && process.ResponseStream.Current is { HasExitCode: false } output)
            table.Append(output.Error.Length == 0 ? output.Stdout.ToStringUtf8() : throw new ApiException(500, output.Error));
        await call.ReplyAsync(ProcessTableJson.Of(table.ToString()));
    }

    /// <summary>Clients compute the usage between two samples.</summary>
    private async Task MeasureAsync(ApiCall call)
    {
        string id = await _own.IdOfAsync(call["id"], call.Ct), name = (await _own.FindAsync(id, call.Ct))?.Spec.Name ?? id;
        bool isStream = call.Query("stream").Length == 0 || call.Flag("stream");
        TaskUsage? before = isStream || call.Flag("one-shot") ? null : await ReadAsync(id, call.Ct);
        if (before is not null) await Task.Delay(Period, node.Clock, call.Ct);
        TaskUsage now = await ReadAsync(id, call.Ct);
        if (!isStream)
        {
            await call.ReplyAsync(Json(name, now, before));
            return;
        }

        JsonLines lines = new(call);
        while (true)
        {
            await lines.WriteAsync(Json(name, now, before));
            await Task.Delay(Period, node.Clock, call.Ct);
            (before, now) = (now, await ReadAsync(id, call.Ct));
        }
    }

    private static JsonObject Json(string name, TaskUsage now, TaskUsage? before) =>
        UsageJson.Of(name, now, before, Machine.MachineFacts.MemoryBytes);

    private async Task<TaskUsage> ReadAsync(string id, CancellationToken ct) =>
        (await node.Containers.ReadContainerUsageAsync(new ReadContainerUsageRequest { Container = id }, node.Soon(ct))).Usage;
}
