using Cluster.Api.V1;
using Cluster.Model.Time;
using Cluster.Rpc;
using Cluster.Store;
using Cluster.Store.Snapshots;
using Google.Protobuf;
using Grpc.Core;
using Task = System.Threading.Tasks.Task;

namespace Cluster.Manager.Api;

internal sealed partial class ControlService
{
    private const int BackupPartBytes = 64 << 10;

    /// <summary>
    /// Streams a backup with everything that was acknowledged before the call. The bytes are a store snapshot with a
    /// trailing checksum.
    /// </summary>
    public override async Task CreateBackup(
        CreateBackupRequest request, IServerStreamWriter<CreateBackupResponse> responseStream, ServerCallContext context)
    {
        CancellationToken ct = context.CancellationToken;
        StoreSnapshot state = await Replies.Of(() => control.ReadForUserAsync(ct));
        ClusterTime taken = ClusterTime.FromUtc(timeProvider.GetUtcNow());
        await WrittenContent.PassAsync(content => Task.Run(() => StateWriter.Write(state, content, ct, taken), CancellationToken.None), SendAsync);

        async Task SendAsync(Stream content)
        {
            byte[] part = new byte[BackupPartBytes];
            for (int read; (read = await content.ReadAtLeastAsync(part, part.Length, throwOnEndOfStream: false, ct)) > 0;)
                await responseStream.WriteAsync(new CreateBackupResponse { Data = ByteString.CopyFrom(part, 0, read) }, ct);
        }
    }
}
