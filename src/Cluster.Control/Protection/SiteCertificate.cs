namespace Cluster.Control.Protection;

/// <summary>Where the certificate comes from that a host serves now.</summary>
/// <param name="Service">A service with a route for the host. None for the dashboard.</param>
/// <param name="IsInternal">Whether the host has no certificate, or only one from the cluster's own CA.</param>
/// <param name="AcmeServer">The URL of the server that has issued it, or empty.</param>
public sealed record SiteCertificate(string Host, ServiceId Service, bool IsInternal, string AcmeServer);
