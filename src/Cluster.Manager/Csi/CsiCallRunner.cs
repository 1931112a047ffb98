using System.Text;
using Cluster.Api.Codec;
using Cluster.Control.Csi;
using Cluster.Manager.EventLoop;
using Cluster.Manager.NodeRelay;
using Cluster.Model.Csi;
using Cluster.Model.States;
using Cluster.Store;
using Google.Protobuf;
using Grpc.Core;
using Microsoft.Extensions.Logging;

namespace Cluster.Manager.Csi;

/// <summary>
/// While this manager leads, carries each committed call of a cluster volume to its node, and stores the result. It
/// decides nothing. A call whose result could not be stored stays in the record, and is made again.
/// </summary>
internal sealed partial class CsiCallRunner(ManagerEventLoop control, NodeExec nodes, TimeProvider timeProvider, ILogger<CsiCallRunner> logger)
{
    /// <summary>Half of what a node serves at once, so that users can still run commands there.</summary>
    private const int MaxCallsOnNode = 32;

    private const int MaxResultBytes = 128 << 10;

    /// <summary>The time that a call may take beyond the driver's share, on its way and behind an earlier call.</summary>
    private static readonly TimeSpan Margin = TimeSpan.FromSeconds(20);

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1), Pause = TimeSpan.FromMilliseconds(20);

    public async Task RunAsync(CancellationToken ct)
    {
        Dictionary<(CsiVolumeId, ulong), (NodeId Node, Task Work)> running = [];
        try
        {
            while (true)
            {
                Task changed = control.Committed.Next;
                foreach (var (key, _) in running.Where(static one => one.Value.Work.IsCompleted).ToArray()) running.Remove(key);
                foreach (CsiVolume volume in control.IsLeading ? control.Committed.Current.CallingCsiVolumes : [])
                {
                    CsiCall call = volume.Call!;
                    if (running.ContainsKey((volume.Id, call.Number))) continue;
                    if (running.Values.Count(other => other.Node == call.Runner) < MaxCallsOnNode)
                        running[(volume.Id, call.Number)] = (call.Runner, RunAsync(volume.Id, call, ct));
                }

                // Commits wake a cluster without such volumes at most once in a period, and others once in a pause.
                bool hasVolumes = control.Committed.Current.CountOf(Table.CsiVolumes) > 0;
                await Task.Delay(hasVolumes ? Pause : Period, timeProvider, ct);
                await (hasVolumes ? Task.WhenAny(changed, Task.Delay(Period, timeProvider, ct)) : changed.WaitAsync(ct));
            }
        }
        finally
        {
            await Task.WhenAll(running.Values.Select(static one => one.Work));
        }
    }

    private async Task RunAsync(CsiVolumeId id, CsiCall call, CancellationToken ct)
    {
        try
        {
            // A former leader must not make a call that its successor has already undone.
            StoreSnapshot view = await control.ReadAsync(ct);
            if (view.GetCsiVolume(id) is not { } volume || volume.Call != call) return;
            CsiResult result = await CallAsync(view, volume, call, ct);
            if (result.Error.Length > 0) LogFailed(logger, call.Kind, volume.Name, call.Runner, result.Error);
            else LogDone(logger, call.Kind, volume.Name, call.Runner);
            await control.SubmitAsync("csi", tx => CsiOutcomes.Apply(tx, id, call, result), ct);
        }
        catch (Exception e) // the edge: a volume must not end the manager
        {
            if (ct.IsCancellationRequested) return;
            LogNotStored(logger, call.Kind, id, e.Message);
            await Task.WhenAny(Task.Delay(Period, timeProvider, ct));
        }
    }

    private async Task<CsiResult> CallAsync(StoreSnapshot view, CsiVolume volume, CsiCall call, CancellationToken ct)
    {
        using CancellationTokenSource timeout = new(call.Timeout + Margin, timeProvider);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(ct, timeout.Token);

        // A success without values is an empty message. The relay reports an answer that was cut off.
        ByteString answer = ByteString.Empty;
        try
        {
            V1.ExecStart start = new() { NodeId = call.Runner.ToString(), CsiCall = RequestOf(view, volume, call) };
            string? error = await nodes.ReadAsync(start, (part, _) => Take(part), either.Token);
            if (error is not null) return CsiResult.Failed(error);
            return answer.Length > MaxResultBytes
                ? CsiResult.Failed("the driver's response is too long")
                : V1.CsiResult.Parser.ParseFrom(answer).ToModel();
        }
        catch (Exception e) when (!ct.IsCancellationRequested && e is OperationCanceledException or RpcException or InvalidProtocolBufferException)
        {
            return CsiResult.Failed("the node does not respond");
        }

        Task Take(ByteString part)
        {
            if (answer.Length <= MaxResultBytes) answer = ByteString.CopyFrom([.. answer, .. part]);
            return Task.CompletedTask;
        }
    }

    /// <summary>A node gets only the part of the record that the call is about, and secrets only if it needs them.</summary>
    private static V1.CsiRequest RequestOf(StoreSnapshot view, CsiVolume volume, CsiCall call)
    {
        CsiVolume part = volume with
        {
            Users = [],
            Attachments = [.. volume.Attachments.Where(one => one.NodeId == call.NodeId)],
            Snapshots = [.. volume.Snapshots.Where(one => one.Name == call.Snapshot)],
        };
        V1.CsiRequest request = new() { Volume = part.ToProto(), Incarnation = view.Incarnation };
        if (call.Kind == CsiCallKind.Unmount) return request;
        foreach ((string key, string name) in volume.Spec.Secrets.Items)
        {
            if (view.FindSecretByName(SecretKind.Secret, name) is { } secret) request.Secrets[key] = Encoding.UTF8.GetString(secret.Content.AsSpan());
        }

        return request;
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "{Call} of volume {Volume} succeeded on node {NodeId}")]
    private static partial void LogDone(ILogger logger, CsiCallKind call, string volume, NodeId nodeId);

    [LoggerMessage(Level = LogLevel.Warning, Message = "{Call} of volume {Volume} failed on node {NodeId}: {Reason}")]
    private static partial void LogFailed(ILogger logger, CsiCallKind call, string volume, NodeId nodeId, string reason);

    [LoggerMessage(Level = LogLevel.Warning, Message = "{Call} of volume {VolumeId} has no stored result, and will be retried: {Reason}")]
    private static partial void LogNotStored(ILogger logger, CsiCallKind call, CsiVolumeId volumeId, string reason);
}
