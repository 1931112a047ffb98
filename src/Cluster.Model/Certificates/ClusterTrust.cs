using System.Security.Cryptography.X509Certificates;

namespace Cluster.Model.Certificates;

/// <summary>
/// Verifies certificates for one cluster. A certificate is trusted if it chains to a root of the cluster, is valid now,
/// and names this cluster in its subject. Host names are not checked, because member addresses change; the identity is
/// in the subject. The roots can be replaced at any time. Thread-safe.
/// </summary>
public sealed class ClusterTrust(TrustedRoots roots, ClusterId clusterId, TimeProvider timeProvider)
{
    /// <summary>Limits the work caused by a peer that sends more certificates than a valid chain can have.</summary>
    private const int MaxIntermediates = 8;

    /// <summary>
    /// How long after its certificate expired a node that was switched off can still renew it, and how long before it
    /// begins, if a wrong clock dated it. The second limit keeps a manager whose clock is years behind from replacing
    /// good certificates with ones that are too old to be renewed after the correction.
    /// </summary>
    public static readonly TimeSpan RenewalGrace = TimeSpan.FromDays(365);

    private readonly Lock _lock = new();
    private volatile TrustedRoots _roots = roots;
    private TrustedRoots _own = roots;
    private TrustedRoots? _followed;
    private bool _isNewest;

    public ClusterTrust(X509Certificate2 root, ClusterId clusterId, TimeProvider timeProvider)
        : this(new TrustedRoots(root), clusterId, timeProvider)
    {
    }

    public TrustedRoots Roots => _roots;

    /// <summary>The root that is tried first.</summary>
    public X509Certificate2 Root => _roots.Trusted[0];

    /// <summary>The time at which certificates must be valid.</summary>
    public DateTime UtcNow => timeProvider.GetUtcNow().UtcDateTime;

    /// <summary>Sets the roots that this node received with its certificate.</summary>
    public void Replace(TrustedRoots own)
    {
        lock (_lock)
        {
            _own = own;
            Choose();
        }
    }

    /// <summary>
    /// Sets the roots from the store on a manager; null means that the node is no longer a manager. These roots take
    /// precedence over the node's own unless they are stale: the store also has the former roots, and a response that
    /// was in flight during a change is older than the store.
    /// </summary>
    /// <param name="rows">The roots in the committed cluster record.</param>
    /// <param name="isNewest">Whether this manager is the leader, so that no newer record exists.</param>
    public void Follow(TrustedRoots? rows, bool isNewest)
    {
        lock (_lock)
        {
            (_followed, _isNewest) = (rows, isNewest);
            Choose();
        }
    }

    /// <summary>Returns the node that the certificate authenticates, or null and an error.</summary>
    public CertificateIdentity? Verify(X509Certificate2? certificate, IEnumerable<X509Certificate2> intermediates, out string error) =>
        Validate(certificate, intermediates, _roots, out error) >= CertificateValidation.Indirect ? NodeOf(certificate!, out error) : null;

    /// <summary>Whether the TLS peer is a manager of this cluster. Used to validate a server certificate.</summary>
    public bool IsManager(X509Certificate? certificate, X509Chain? chain) => CheckManager(certificate, chain) is null;

    /// <summary>
    /// Like <see cref="IsManager"/>, for a TLS callback whose failure a user reads: .NET reports a result of false
    /// without the reason.
    /// </summary>
    /// <exception cref="UntrustedManagerException">The peer is not trusted.</exception>
    public bool RequireManager(X509Certificate? certificate, X509Chain? chain) =>
        CheckManager(certificate, chain) is { } distrust ? throw new UntrustedManagerException(distrust.Message) : true;

    /// <summary>Returns why the TLS peer is not trusted as a manager of this cluster, or null if it is.</summary>
    public ManagerDistrust? CheckManager(X509Certificate? certificate, X509Chain? chain)
    {
        X509Certificate2? presented = certificate as X509Certificate2;
        if (Verify(presented, chain?.ChainPolicy.ExtraStore ?? [], out string error) is { Role: NodeRole.Manager }) return null;
        if (presented is not null && !IsValidNow(presented)) return ManagerDistrust.OutsideValidity(presented, UtcNow);
        return new ManagerDistrust(error.Length > 0 ? error : "it is not a manager certificate", IsAboutTime: false);
    }

    /// <summary>Whether this machine's time is within the certificate's validity period. Does not verify the chain.</summary>
    public bool IsValidNow(X509Certificate2 certificate) => CheckTime(certificate).Length == 0;

    /// <summary>
    /// Returns the node named in the subject if it belongs to this cluster. Does not verify the chain.
    /// </summary>
    public CertificateIdentity? NodeOf(X509Certificate2 certificate, out string error)
    {
        CertificateIdentity? identity = CertificateIdentity.TryRead(certificate);
        error = identity is null ? $"the certificate's subject '{certificate.Subject}' names no node" : CheckCluster(identity.ClusterId);
        return error.Length == 0 ? identity : null;
    }

    /// <summary>
    /// Returns the user named in the subject if the certificate belongs to this cluster. Does not verify the chain.
    /// </summary>
    public UserIdentity? UserOf(X509Certificate2 certificate, out string error)
    {
        UserIdentity? identity = UserIdentity.TryRead(certificate);
        error = identity is null ? $"the certificate's subject '{certificate.Subject}' names no user" : CheckCluster(identity.ClusterId);
        return error.Length == 0 ? identity : null;
    }

    /// <summary>Validates the certificate, and gives the reason if it is not fully trusted.</summary>
    public CertificateValidation Validate(
        X509Certificate2? certificate, IEnumerable<X509Certificate2> intermediates, TrustedRoots roots, out string error)
    {
        error = CheckTime(certificate);
        if (error.Length == 0) return ValidateAt(UtcNow, certificate!, intermediates, roots, out error);
        return IsRenewable(certificate)
            && ValidateAt(LastSecondOf(certificate!), certificate!, intermediates, roots, out _) != CertificateValidation.None
            ? CertificateValidation.Ended
            : CertificateValidation.None;
    }

    private bool IsRenewable(X509Certificate2? certificate)
    {
        if (certificate is null) return false;
        DateTime now = UtcNow;
        return certificate.NotBefore.ToUniversalTime() - now < RenewalGrace && now - certificate.NotAfter.ToUniversalTime() < RenewalGrace;
    }

    private static DateTime LastSecondOf(X509Certificate2 certificate) => certificate.NotAfter.ToUniversalTime() - TimeSpan.FromSeconds(1);

    private static CertificateValidation ValidateAt(
        DateTime utc, X509Certificate2 certificate, IEnumerable<X509Certificate2> intermediates, TrustedRoots roots, out string error)
    {
        error = "";
        List<X509Certificate2> between = [.. intermediates.Take(MaxIntermediates)];
        string status = "";
        CertificateValidation best = CertificateValidation.None;
        foreach (X509Certificate2 root in roots.Trusted)
        {
            int length = ChainLength(utc, certificate, between, root, out status);
            if (length == 2) return CertificateValidation.Direct;
            if (length > 2) best = CertificateValidation.Indirect;
        }

        if (best == CertificateValidation.Indirect) return best;
        if (roots.Former.Any(root => ChainLength(utc, certificate, between, root, out _) > 0))
        {
            error = "the certificate was issued by a former root of this cluster";
            return CertificateValidation.Former;
        }

        error = $"the certificate was not issued by this cluster's root ({status})";
        return CertificateValidation.None;
    }

    private void Choose() => _roots = _followed is { } rows && (_isNewest || rows.Generation >= _own.Generation) ? rows : _own;

    private string CheckCluster(ClusterId named) => named == clusterId ? "" : $"the certificate belongs to cluster {named}, "
        + $"but this is cluster {clusterId}";

    /// <summary>Returns an error message, or an empty string if the certificate is valid now.</summary>
    private string CheckTime(X509Certificate2? certificate)
    {
        if (certificate is null) return "no certificate was presented";
        DateTime now = UtcNow;
        return now < certificate.NotBefore.ToUniversalTime() || now > certificate.NotAfter.ToUniversalTime()
            ? $"the certificate is valid from {certificate.NotBefore.ToUniversalTime():u} to "
                + $"{certificate.NotAfter.ToUniversalTime():u} and it is {now:u} now"
            : "";
    }

    /// <summary>
    /// Returns the length of the chain to the root, including both ends. Returns 0 if there is no chain, or for the
    /// root itself, which identifies no holder.
    /// </summary>
    private static int ChainLength(
        DateTime utc, X509Certificate2 certificate, List<X509Certificate2> intermediates, X509Certificate2 root, out string status) =>
        CertificateChain.Length(certificate, intermediates, [root], utc, out status) is var length and > 1 ? length : 0;
}

/// <summary>The result of validating a certificate against a cluster's roots.</summary>
public enum CertificateValidation
{
    /// <summary>The certificate is missing, is from another cluster, or is not valid now.</summary>
    None,

    /// <summary>
    /// The certificate has expired or has not begun, but within its validity period it chains to a current or former
    /// root. Its holder may renew it.
    /// </summary>
    Ended,

    /// <summary>The certificate chains to a former root of the cluster. Its holder may renew it.</summary>
    Former,

    /// <summary>
    /// The certificate chains to a trusted root through another root, which this node does not know yet or no longer
    /// knows.
    /// </summary>
    Indirect,

    /// <summary>A trusted root issued the certificate.</summary>
    Direct,
}
