using Cluster.Age;
using Cluster.Api.V1;
using Grpc.Core;

namespace Cluster.Backups;

/// <summary>Fetches a backup from a manager, and checks and encrypts it as it streams by.</summary>
internal static class BackupDownload
{
    /// <param name="daemon">Any manager.</param>
    /// <param name="recipients">Empty for no encryption.</param>
    /// <param name="name">The backup in error messages.</param>
    /// <param name="file">The destination.</param>
    /// <param name="ct">Cancels the operation.</param>
    public static async Task WriteAsync(
        DaemonConnection daemon,
        IAgeRecipient[] recipients,
        string name,
        Stream file,
        CancellationToken ct
    )
    {
        using AgeWriter? encrypted = recipients.Length > 0 ? new AgeWriter(file, recipients) : null;
        using BackupCheck check = new(name);
        using AsyncServerStreamingCall<CreateBackupResponse> call = daemon.Control.CreateBackup(
            new CreateBackupRequest(),
            cancellationToken: ct
        );
        while (await NextAsync(call, daemon, ct))
        {
            ReadOnlySpan<byte> part = call.ResponseStream.Current.Data.Span;
            check.Add(part);
            if (encrypted is null)
            {
                file.Write(part);
            }
            else
            {
                encrypted.Write(part);
            }
        }

        check.End();
        encrypted?.Finish();
    }

    private static async Task<bool> NextAsync(
        AsyncServerStreamingCall<CreateBackupResponse> call,
        DaemonConnection daemon,
        CancellationToken ct
    )
    {
        try
        {
            return await call.ResponseStream.MoveNext(ct);
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.Unavailable)
        {
            throw daemon.Explain(e);
        }
    }
}
