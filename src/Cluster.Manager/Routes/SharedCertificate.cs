using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Cluster.Model.Objects;

namespace Cluster.Manager.Routes;

/// <summary>
/// A certificate with its key that other hosts can use. Each of them gets a copy in its own secret, so proxies of all
/// releases serve it, and decide nothing. Never printed.
/// </summary>
internal sealed record SharedCertificate(string Secret, SiteValidity Validity, string Pem)
{
    private const int MaxLength = 64 << 10;

    private static readonly ConditionalWeakTable<SecretRecord, Loaded> Known = [];

    /// <summary>Returns null unless the secrets have a certificate and its key.</summary>
    /// <param name="key">Null if the key is in the first secret.</param>
    public static SharedCertificate? Of(SecretRecord? chain, SecretRecord? key)
    {
        if (chain is null)
        {
            return null;
        }

        if (!Known.TryGetValue(chain, out Loaded? loaded) || !ReferenceEquals(loaded.Key, key))
        {
            loaded = new(key, Load(chain, key));
            Known.AddOrUpdate(chain, loaded);
        }

        return loaded.Certificate;
    }

    public bool IsCopiedTo(SecretRecord? secret) => SiteValidity.Of(secret)?.Source == Secret && TextOf(secret) == Pem;

    public override string ToString() => $"{Secret} ***";

    private static SharedCertificate? Load(SecretRecord chain, SecretRecord? key)
    {
        string pem = $"{TextOf(chain)}\n{TextOf(key)}";
        if (pem.Length > MaxLength || SiteValidity.Of(chain) is not { } validity)
        {
            return null;
        }

        try
        {
            X509Certificate2.CreateFromPem(pem, pem).Dispose();
            return new(chain.Name, validity, pem);
        }
        catch (Exception e) when (e is CryptographicException or ArgumentException)
        {
            return null;
        }
    }

    private static string TextOf(SecretRecord? secret) =>
        secret is null ? "" : Encoding.UTF8.GetString(secret.Content.AsSpan()).TrimStart('\uFEFF');

    private sealed record Loaded(SecretRecord? Key, SharedCertificate? Certificate);
}
