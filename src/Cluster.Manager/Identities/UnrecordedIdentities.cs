using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Net;
using System.Security.Cryptography.X509Certificates;
using System.Threading.Channels;
using Cluster.Control.Identities;
using Cluster.Manager.Authorization;
using Cluster.Model.Certificates;
using Cluster.Model.Identities;
using Cluster.Model.Objects;
using Cluster.Model.Time;
using Cluster.Rpc.Server;
using Cluster.Store;
using Grpc.Core;
using Microsoft.Extensions.Logging;

namespace Cluster.Manager.Identities;

/// <summary>
/// Records certificates that are used without a record, such as those of earlier releases, so that they are listed.
/// Their calls do not wait for that. Thread-safe.
/// </summary>
internal sealed partial class UnrecordedIdentities(TimeProvider timeProvider, ILogger<UnrecordedIdentities> logger)
{
    private const int MaxWaiting = 64;

    private static readonly TimeSpan PauseAfterFailure = TimeSpan.FromSeconds(10);

    private readonly ConcurrentDictionary<IdentityId, bool> _noted = new();
    private readonly Channel<(IdentityRecord Record, IPAddress? Client)> _waiting = Channel.CreateBounded<(
        IdentityRecord,
        IPAddress?
    )>(MaxWaiting);

    /// <summary>What does not fit in the queue, or cannot be stored, is noted again at the certificate's next call.</summary>
    public void Note(StoreSnapshot view, UserIdentity user, IdentityId id, RpcPeer peer)
    {
        if (!_noted.TryAdd(id, true))
        {
            return;
        }

        IdentityRecord record = new()
        {
            Id = id,
            Name = user.Name,
            Role = user.Role,
            Origin = IdentityOrigin.Unrecorded,
            RootDigest = IdentityRules.DigestOf(RootOf(view.Cluster!, peer.Certificate!)),
            ExpiresAt = ClusterTime.FromUtc(peer.Certificate!.NotAfter.ToUniversalTime()),
        };
        if (!_waiting.Writer.TryWrite((record, Caller.AddressOf(peer))))
        {
            _noted.TryRemove(id, out _);
        }
    }

    public async Task RunAsync(IdentityWriter writer, CancellationToken ct)
    {
        await foreach ((IdentityRecord record, IPAddress? client) in _waiting.Reader.ReadAllAsync(ct))
        {
            try
            {
                await writer.StoreAsync(record, client, ct);
            }
            catch (Exception e) when (e is RpcException or InvalidOperationException)
            {
                ct.ThrowIfCancellationRequested();
                LogNotRecorded(record.Name, e.Message);
                await Task.Delay(PauseAfterFailure, timeProvider, ct);
            }

            _noted.TryRemove(record.Id, out _);
        }
    }

    /// <summary>During a rotation, either root may have issued the certificate.</summary>
    private ImmutableArray<byte> RootOf(ClusterRecord cluster, X509Certificate2 certificate)
    {
        if (cluster.Rotation is not { Target.CertificateDer: var targetDer })
        {
            return cluster.Root.CertificateDer;
        }

        using X509Certificate2 target = X509CertificateLoader.LoadCertificate(targetDer.AsSpan());
        bool isFromTarget =
            CertificateChain.Length(certificate, [], [target], timeProvider.GetUtcNow().UtcDateTime, out _) > 0;
        return isFromTarget ? targetDer : cluster.Root.CertificateDer;
    }

    [LoggerMessage(LogLevel.Warning, "The certificate of user {User} could not be recorded yet: {Reason}")]
    private partial void LogNotRecorded(string user, string reason);
}
