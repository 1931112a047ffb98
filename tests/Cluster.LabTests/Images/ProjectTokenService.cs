using System.Collections.Concurrent;
using System.Net;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;
using System.Web;
using Cluster.Testing.Connections;

namespace Cluster.LabTests.Images;

/// <summary>A token server for <see cref="PrivateRegistry"/> whose accounts each have access to one project.</summary>
internal sealed class ProjectTokenService : IDisposable
{
    private const string LoginHeader = "Authorization: Basic ";

    private readonly HttpsServer _server;

    /// <param name="identity">The certificate that the registry knows.</param>
    public ProjectTokenService(X509Certificate2 identity)
    {
        IPEndPoint address = IPEndPoint.Parse(new Uri(TokenService.Address).Authority);
        _server = new HttpsServer(address, identity, (head, _) => Answer(identity, head));
    }

    /// <summary>The project of each valid <c>user:password</c>.</summary>
    public ConcurrentDictionary<string, string> Accounts { get; } = new();

    public void Dispose() => _server.Dispose();

    private (int Status, string Body) Answer(X509Certificate2 identity, string head)
    {
        string? header = Array.Find(head.Split("\r\n"), line => line.StartsWith(LoginHeader, StringComparison.Ordinal));
        string login = Encoding.UTF8.GetString(Convert.FromBase64String(header?[LoginHeader.Length..] ?? ""));
        if (!Accounts.TryGetValue(login, out string? project))
        {
            return (401, """{"details":"unknown or expired"}""");
        }

        Uri request = new(new Uri(TokenService.Address), head.Split(' ')[1]);
        string scope = HttpUtility.ParseQueryString(request.Query)["scope"] ?? "";
        bool isGranted = scope.StartsWith($"repository:{project}/", StringComparison.Ordinal);
        string token = TokenService.Sign(identity, isGranted ? scope : "", TimeSpan.FromHours(1));
        return (200, new JsonObject { ["token"] = token }.ToJsonString());
    }
}
