using System.Globalization;
using System.Net;
using Cluster.Model.Certificates;
using Cluster.Model.Identities;
using Grpc.Core;

namespace Cluster.Manager.Authorization;

/// <summary>
/// The headers with which a forwarding manager identifies the original caller. They are trusted only from managers.
/// </summary>
internal static class ForwardedCaller
{
    private const string CallerHeader = "cluster-caller";
    private const string RoleHeader = "cluster-caller-role";
    private const string AddressHeader = "cluster-caller-address";
    private const string OutdatedHeader = "cluster-caller-outdated";
    private const string IdentityHeader = "cluster-caller-identity";
    private const string EndHeader = "cluster-caller-end";
    private const string ScopedHeader = "cluster-caller-scoped";

    public static Metadata ToHeaders(Caller caller)
    {
        Metadata headers = new() { { CallerHeader, caller.Actor } };
        if (caller.User is not null) headers.Add(RoleHeader, caller.Role.ToString());
        if (caller.Address is { } address) headers.Add(AddressHeader, address.ToString());
        if (caller.IsOutdated) headers.Add(OutdatedHeader, "1");
        if (caller.Scope is not null) headers.Add(ScopedHeader, "1");
        if (caller.Identity.IsNone) return headers;
        headers.Add(IdentityHeader, caller.Identity.ToString());
        headers.Add(EndHeader, caller.CertificateEnd.ToString("O", CultureInfo.InvariantCulture));
        return headers;
    }

    /// <summary>
    /// Returns null if the call was not forwarded. A scoped user has an empty scope: the receiver takes the real one from
    /// its own records.
    /// </summary>
    public static Caller? Read(Metadata headers)
    {
        if (headers.GetValue(CallerHeader) is not { } actor) return null;
        IPAddress? address = IPAddress.TryParse(headers.GetValue(AddressHeader), out IPAddress? parsed) ? parsed : null;
        Caller caller = new() { Address = address, IsForwarded = true, IsOutdated = headers.GetValue(OutdatedHeader) is not null };
        if (NodeAfter(Caller.NodePrefix, actor) is { } node) return caller with { NodeId = node };
        if (NodeAfter(Caller.LocalPrefix, actor) is { } machine) return caller with { LocalNode = machine };
        if (!actor.StartsWith(Caller.UserPrefix, StringComparison.Ordinal)) return caller;
        UserRole role = Enum.TryParse(headers.GetValue(RoleHeader), out UserRole told) ? told : UserRole.Reader;
        return caller with
        {
            User = actor[Caller.UserPrefix.Length..],
            Role = role,
            Identity = IdentityId.TryParse(headers.GetValue(IdentityHeader), out IdentityId id) ? id : default,
            Scope = headers.GetValue(ScopedHeader) is null ? null : AccessScope.Nothing,
            CertificateEnd = DateTimeOffset.TryParse(headers.GetValue(EndHeader), CultureInfo.InvariantCulture, out DateTimeOffset end)
                ? end
                : default,
        };
    }

    private static NodeId? NodeAfter(string prefix, string actor) =>
        actor.StartsWith(prefix, StringComparison.Ordinal) && NodeId.TryParse(actor[prefix.Length..], out NodeId node) ? node : null;
}
