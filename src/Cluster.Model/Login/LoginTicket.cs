using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using System.Text;
using Cluster.Model.Identities;

namespace Cluster.Model.Login;

/// <summary>
/// What makes a login possible only once: a link that is still unused, or a token that was used. Exactly one of
/// <see cref="Link"/> and <see cref="Session"/> is set. Stored from <see cref="FeatureLevels.Third"/> on.
/// </summary>
/// <param name="Id">The digest of the link's secret, or of the token.</param>
/// <param name="ExpiresAt">When the link expires, or when both the token and its session have.</param>
public sealed record LoginTicket(LoginTicketId Id, ClusterTime ExpiresAt)
{
    public LoginLink? Link { get; init; }

    public LoginSession? Session { get; init; }
}

/// <summary>What a one-time link gives to whoever uses it.</summary>
public sealed record LoginLink(string Name, LoginRights Rights, TimeSpan SessionLength)
{
    /// <summary>As in <see cref="IdentityRecord.IssuedBy"/>.</summary>
    public string IssuedBy { get; init; } = "";

    /// <summary>The issuing user's certificate, if any. The link is worthless once that is revoked.</summary>
    public IdentityId IssuerId { get; init; }

    /// <summary>The expiry of that certificate, which the session must not outlive. None for root.</summary>
    public ClusterTime LatestEnd { get; init; }

    /// <summary>A restore would bring back a link that was used after the backup, so it ends all links.</summary>
    public ulong Incarnation { get; init; }
}

/// <summary>Says where an identity came from, so that it is revoked with its provider or with one of its rules.</summary>
public sealed record LoginSession(IdentityId Identity, string Provider, ValueList<string> Rules);

[SuppressMessage("Design", "CA1036", Justification = "Only the store orders keys.")]
public readonly record struct LoginTicketId(UInt128 Value) : ITypedId<LoginTicketId>
{
    public bool IsNone => Value == UInt128.Zero;

    public static LoginTicketId From(UInt128 value) => new(value);

    public static LoginTicketId OfLink(string secret) => Of($"link {secret}");

    public static LoginTicketId OfToken(string signedPart) => Of($"token {signedPart}");

    public int CompareTo(LoginTicketId other) => Value.CompareTo(other.Value);

    public override string ToString() => IsNone ? "" : Base36.Format(Value);

    private static LoginTicketId Of(string text) =>
        new(BinaryPrimitives.ReadUInt128BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes(text))));
}
