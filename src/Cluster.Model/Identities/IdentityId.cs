using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Cluster.Model.Identities;

/// <summary>Identifies one user certificate.</summary>
[SuppressMessage("Design", "CA1036", Justification = "Only the store orders keys.")]
public readonly record struct IdentityId(UInt128 Value) : ITypedId<IdentityId>
{
    public bool IsNone => Value == UInt128.Zero;

    public static IdentityId From(UInt128 value) => new(value);

    /// <summary>
    /// Hashes signed fields only. A digest of the whole certificate would not do: its holder can turn an ECDSA
    /// signature into another valid one, and would escape a revocation.
    /// </summary>
    public static IdentityId Of(X509Certificate2 certificate)
    {
        using IncrementalHash hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        hash.AppendData(certificate.IssuerName.RawData);
        hash.AppendData(certificate.PublicKey.ExportSubjectPublicKeyInfo());
        hash.AppendData(certificate.SerialNumberBytes.Span);
        return new IdentityId(BinaryPrimitives.ReadUInt128BigEndian(hash.GetHashAndReset()));
    }

    public int CompareTo(IdentityId other) => Value.CompareTo(other.Value);

    public override string ToString() => IsNone ? "" : Base36.Format(Value);
}
