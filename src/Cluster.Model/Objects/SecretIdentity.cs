using System.Collections.Immutable;

namespace Cluster.Model.Objects;

/// <summary>An age identity with which the managers decrypt secrets. It leaves them only in backups. Never printed.</summary>
/// <param name="Key">The private X25519 key: <see cref="KeyBytes"/> random bytes.</param>
public sealed record SecretIdentity(ImmutableArray<byte> Key)
{
    public const int KeyBytes = 32;

    public bool Equals(SecretIdentity? other) => other is not null && Key.AsSpan().SequenceEqual(other.Key.AsSpan());

    public override int GetHashCode() => Key.Length;

    public override string ToString() => "***";
}
