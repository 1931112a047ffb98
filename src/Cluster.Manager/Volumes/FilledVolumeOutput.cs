using Cluster.Model.Objects;
using Google.Protobuf;
using Grpc.Core;

namespace Cluster.Manager.Volumes;

/// <summary>
/// The output of a request that puts files into a volume. It holds back the success until the managers know the volume:
/// a service that is created next would otherwise start on another node, with an empty volume.
/// </summary>
internal sealed class FilledVolumeOutput(
    IAsyncStreamWriter<V1.ExecOutput> client,
    VolumeReportWaiter reports,
    NodeRecord node,
    string volume
) : IAsyncStreamWriter<V1.ExecOutput>
{
    public WriteOptions? WriteOptions
    {
        get => client.WriteOptions;
        set => client.WriteOptions = value;
    }

    /// <summary>Returns the volume into which a request puts files, or null if there is none.</summary>
    public static string? VolumeOf(V1.VolumeRequest request) =>
        request.Action switch
        {
            V1.VolumeAction.Clone => request.NewVolume,
            V1.VolumeAction.Restore when request.NewVolume.Length > 0 => request.NewVolume,
            V1.VolumeAction.Restore or V1.VolumeAction.Commit => request.Volume,
            V1.VolumeAction.Load or V1.VolumeAction.Write or V1.VolumeAction.Sync => request.Volume,
            _ => null,
        };

    public Task WriteAsync(V1.ExecOutput message) => WriteAsync(message, CancellationToken.None);

    public async Task WriteAsync(V1.ExecOutput message, CancellationToken cancellationToken)
    {
        bool isSuccess = message.HasExitCode && message.Error.Length == 0;
        if (isSuccess && !await reports.WaitForNewAsync(node, volume, cancellationToken))
        {
            // The files are in place, so this is no error: a restore has further steps that must not be skipped.
            string warning =
                $"volume {volume} has its files, but the managers have no report of it from {node.Name} yet, "
                + "so a new service could start on another node: check 'cluster status' first";
            await client.WriteAsync(new() { Stderr = ByteString.CopyFromUtf8(warning) }, cancellationToken);
        }

        await client.WriteAsync(message, cancellationToken);
    }
}
