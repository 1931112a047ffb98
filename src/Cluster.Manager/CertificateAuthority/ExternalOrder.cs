using System.Collections.Immutable;
using System.Globalization;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using Cluster.Model.Certificates;
using Cluster.Model.Objects;

namespace Cluster.Manager.CertificateAuthority;

/// <summary>
/// A request to an external CA in the format of CFSSL's signing endpoint. It also verifies that the returned
/// certificate matches the request.
/// </summary>
internal sealed class ExternalOrder
{
    private const string CertificateLabel = "CERTIFICATE";

    private static readonly TimeSpan MinLeft = TimeSpan.FromMinutes(5);

    private readonly ClusterRecord _cluster;
    private readonly SigningRequest _request;
    private readonly CertificateIdentity? _node;
    private readonly ImmutableArray<string> _addresses = [];
    private readonly UserIdentity? _user;
    private readonly DateTimeOffset _end;
    private readonly string _unit;
    private readonly string _name;

    /// <param name="cluster">The cluster to which the certificate belongs.</param>
    /// <param name="request">The signing request with the key.</param>
    /// <param name="node">The node's identity.</param>
    /// <param name="addresses">The addresses by which clients reach the node, in addition to the names in every node
    /// certificate.</param>
    public ExternalOrder(ClusterRecord cluster, SigningRequest request, CertificateIdentity node, ImmutableArray<string> addresses)
    {
        (_cluster, _request, _node, _addresses) = (cluster, request, node, addresses);
        (_unit, _name) = (CertificateIdentity.UnitOf(node.Role), node.NodeId.ToString());
    }

    /// <param name="cluster">The cluster to which the certificate belongs.</param>
    /// <param name="request">The signing request with the key.</param>
    /// <param name="user">The user's identity.</param>
    /// <param name="end">The expiry time. Newer CFSSL versions honor it; older ones use their own settings.</param>
    public ExternalOrder(ClusterRecord cluster, SigningRequest request, UserIdentity user, DateTimeOffset end)
    {
        (_cluster, _request, _user, _end) = (cluster, request, user, end);
        (_unit, _name) = (user.Unit, user.Name);
    }

    public ClusterRecord Cluster => _cluster;

    /// <summary>Passes the subject explicitly, because the one in the signing request must not be used.</summary>
    public JsonObject ToJson()
    {
        JsonObject order = new()
        {
            ["certificate_request"] = PemEncoding.WriteString("CERTIFICATE REQUEST", _request.Der.AsSpan()),
            ["subject"] =
                new JsonObject { ["CN"] = _name, ["names"] = new JsonArray(new JsonObject { ["O"] = _cluster.Id.ToString(), ["OU"] = _unit }) },
        };
        if (_node is not null) order["hosts"] = new JsonArray([_unit, _name, .. _addresses.Select(static address => JsonValue.Create(address))]);
        else order["NotAfter"] = _end.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture);
        return order;
    }

    /// <summary>Returns the certificate, or a description of the problem with the response.</summary>
    public (ImmutableArray<byte> CertificateDer, string Problem) Take(string pem, TimeProvider timeProvider)
    {
        if (!PemEncoding.TryFind(pem, out PemFields fields) || pem[fields.Label] != CertificateLabel) return ([], "its response has no certificate");
        try
        {
            using X509Certificate2 certificate = X509CertificateLoader.LoadCertificate(Convert.FromBase64String(pem[fields.Base64Data]));
            string problem = Check(certificate, timeProvider);
            return problem.Length == 0 ? ([.. certificate.RawData], "") : ([], problem);
        }
        catch (CryptographicException e)
        {
            return ([], $"its certificate cannot be read ({e.Message})");
        }
    }

    private string Check(X509Certificate2 certificate, TimeProvider timeProvider)
    {
        if (!PublicKeys.AreSame(certificate.PublicKey, _request.PublicKey)) return "it signed a different key than requested";
        bool isNamed = _node is not null ? CertificateIdentity.TryRead(certificate) == _node : UserIdentity.TryRead(certificate) == _user;
        if (!isNamed) return $"it issued a certificate for '{certificate.Subject}' and was asked for '{_name}' ({_unit}) of cluster {_cluster.Id}";
        if (certificate.Extensions.OfType<X509BasicConstraintsExtension>().Any(constraints => constraints.CertificateAuthority))
            return "it issued a CA certificate";
        if (certificate.Extensions.OfType<X509EnhancedKeyUsageExtension>().FirstOrDefault() is { } usage && !MayBeUsed(usage))
            return "its certificate is not valid for TLS client and server authentication";
        DateTime end = certificate.NotAfter.ToUniversalTime();
        if (_node is not null && end < (timeProvider.GetUtcNow() + MinLeft).UtcDateTime) return $"its certificate expires at {end:u}";
        using X509Certificate2 root = X509CertificateLoader.LoadCertificate(RootChain.Issuing(_cluster).CertificateDer.AsSpan());
        TrustedRoots roots = new(root);
        return new ClusterTrust(roots, _cluster.Id, timeProvider).Validate(certificate, [], roots, out string error) == CertificateValidation.Direct
            ? ""
            : error;
    }

    private bool MayBeUsed(X509EnhancedKeyUsageExtension usage)
    {
        string[] uses = [.. usage.EnhancedKeyUsages.Cast<Oid>().Select(oid => oid.Value ?? "")];
        return uses.Contains(RootAuthorityIssuer.ClientUsage, StringComparer.Ordinal)
            && (_node is null || uses.Contains(RootAuthorityIssuer.ServerUsage, StringComparer.Ordinal));
    }
}
