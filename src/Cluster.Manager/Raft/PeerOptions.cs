using System.Net.Security;
using Cluster.Model.Certificates;
using Cluster.Model.Time;
using Cluster.Raft;

namespace Cluster.Manager.Raft;

/// <summary>This manager's identity towards other managers, and the roots that it trusts.</summary>
internal sealed record PeerOptions
{
    public required ClusterId ClusterId { get; init; }

    public required ulong Incarnation { get; init; }

    public required MemberId Self { get; init; }

    /// <summary>The host:port at which the other managers reach this one.</summary>
    public required string AdvertiseAddress { get; init; }

    public required ClusterTrust Trust { get; init; }

    public required Func<SslStreamCertificateContext> Certificate { get; init; }

    /// <summary>The source of reconnect jitter. It is used on one thread at a time.</summary>
    public required Random Random { get; init; }

    public TimeProvider TimeProvider { get; init; } = TimeProvider.System;

    /// <summary>At most a second, so that a member that is back is found within its election timeout.</summary>
    public static TimeSpan ReconnectDelay(int failures, Random jitter) =>
        BackOff.After(failures, TimeSpan.FromMilliseconds(50), TimeSpan.FromSeconds(1), jitter);
}
