namespace Cluster.DockerApi.Http;

/// <summary>
/// Recognizes the two kinds of client for which a response has a form of its own. What a request changes in the cluster
/// never depends on more than what its client was shown.
/// </summary>
internal static class ClientKind
{
    private const string UserAgent = "User-Agent";

    /// <summary>Whether the client is the <c>docker</c> command.</summary>
    public static bool IsDockerCommand(this ApiCall call) =>
        call.Header(UserAgent).StartsWith("Docker-Client/", StringComparison.Ordinal);

    /// <summary>
    /// Whether the client is Docker's Go library without a name of its own, as in Terraform's provider. The provider
    /// replaces every object of which it reads more than it sent.
    /// </summary>
    public static bool IsGoLibrary(this ApiCall call) =>
        call.Header(UserAgent).StartsWith("Go-http-client/", StringComparison.Ordinal)
        || call.Header(UserAgent).StartsWith("moby-client/", StringComparison.Ordinal);
}
