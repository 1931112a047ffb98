using System.Security.Authentication;

namespace Cluster.Model.Certificates;

/// <summary>Ends a TLS handshake with a server that is reachable, but whose certificate is not accepted.</summary>
public sealed class UntrustedManagerException(string message) : AuthenticationException(message);
