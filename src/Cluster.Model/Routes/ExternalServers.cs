namespace Cluster.Model.Routes;

/// <summary>Servers outside the cluster that take a route's requests in place of tasks, on its port and with its scheme.</summary>
/// <param name="Hosts">Names or addresses, as URLs have them.</param>
/// <param name="SkipsVerification">Whether any certificate is accepted.</param>
public sealed record ExternalServers(ValueList<string> Hosts, bool SkipsVerification);
