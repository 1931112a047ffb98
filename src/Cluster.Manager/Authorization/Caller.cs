using System.Net;
using Cluster.Model.Certificates;
using Cluster.Model.Identities;
using Cluster.Rpc.Server;

namespace Cluster.Manager.Authorization;

/// <summary>
/// The identity of a caller: root on a manager's machine, a node or user with a certificate, or an anonymous client.
/// </summary>
internal sealed record Caller
{
    public const string NodePrefix = "node:";
    public const string UserPrefix = "user:";
    public const string LocalPrefix = "local:";

    /// <summary>The manager on whose machine root called.</summary>
    public NodeId? LocalNode { get; init; }

    public NodeId? NodeId { get; init; }

    /// <summary>
    /// Whether the node's certificate has expired or is from a former root. The node may then only renew it.
    /// </summary>
    public bool IsOutdated { get; init; }

    /// <summary>The user name in the certificate.</summary>
    public string? User { get; init; }

    /// <summary>The user's role.</summary>
    public UserRole Role { get; init; }

    /// <summary>The user's certificate. None if a manager of an earlier release forwarded the call.</summary>
    public IdentityId Identity { get; init; }

    /// <summary>What the user may reach, from the identity's record. Null means the whole cluster.</summary>
    public AccessScope? Scope { get; init; }

    /// <summary>The teams from which the scope comes.</summary>
    public Model.Specs.ValueList<string> Teams { get; init; } = [];

    /// <summary>The expiry of the user's certificate. Far in the past if a manager of an earlier release forwarded the call.</summary>
    public DateTimeOffset CertificateEnd { get; init; }

    /// <summary>Whether a caller with write access may also grant rights.</summary>
    public bool IsAdministrator => User is null ? LocalNode is not null || NodeId is not null : Role == UserRole.Administrator;

    /// <summary>The call's source address, as seen by the manager that received it.</summary>
    public IPAddress? Address { get; init; }

    /// <summary>Whether another manager received the call and forwarded it.</summary>
    public bool IsForwarded { get; init; }

    /// <summary>The name under which the log records the requester of a change.</summary>
    public string Actor => LocalNode is { } machine ? $"{LocalPrefix}{machine}"
        : NodeId is { } node ? $"{NodePrefix}{node}"
        : User is { } user ? $"{UserPrefix}{user}"
        : "anonymous";

    public static IPAddress? AddressOf(RpcPeer peer)
    {
        IPAddress? address = (peer.RemoteEndPoint as IPEndPoint)?.Address;
        return address is { IsIPv4MappedToIPv6: true } ? address.MapToIPv4() : address;
    }
}
