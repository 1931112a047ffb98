using System.Runtime.InteropServices;
using System.Security.Cryptography;

namespace Cluster.Network.Rules;

/// <summary>
/// Applies a ruleset to nftables unless it equals the last one applied. Only a digest is kept, because a ruleset may
/// list all services of a cluster.
/// </summary>
internal sealed class AppliedRules
{
    private byte[]? _current;

    /// <summary>The tables that the last ruleset created in the kernel.</summary>
    public IReadOnlyList<string> Tables { get; private set; } = [];

    public void Apply(string ruleset) => Apply(ruleset, () => Nftables.Apply(ruleset));

    /// <param name="ruleset">The whole ruleset.</param>
    /// <param name="apply">Applies it and performs any follow-up work. If any of that fails, all of it is repeated next
    /// time.</param>
    public void Apply(string ruleset, Action apply)
    {
        if (Has(ruleset)) return;
        Forget(); // unknown until the kernel has taken it
        apply();
        (_current, Tables) = (DigestOf(ruleset), [.. NftText.TablesOf(ruleset)]);
    }

    private bool Has(string ruleset) => _current is not null && DigestOf(ruleset).AsSpan().SequenceEqual(_current);

    /// <summary>Forces the rules to be rewritten, because another program may have changed them.</summary>
    public void Forget() => (_current, Tables) = (null, []);

    private static byte[] DigestOf(string ruleset) => SHA256.HashData(MemoryMarshal.AsBytes(ruleset.AsSpan()));
}
