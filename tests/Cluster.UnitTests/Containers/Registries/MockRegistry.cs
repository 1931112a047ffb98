using System.Net;
using System.Text;
using System.Web;
using Cluster.Agent.Runtime;
using Cluster.Containers.Images;
using Cluster.Containers.Registries;

namespace Cluster.UnitTests.Containers.Registries;

/// <summary>
/// A registry with a token server, which has the manifest <c>{}</c> under every name and no blobs. Everybody may pull
/// from <c>public</c>. A token is the scope that it grants.
/// </summary>
internal sealed class MockRegistry : HttpMessageHandler
{
    public const string Name = "registry.example.org";

    /// <summary>The path that each <c>user:password</c> may pull from and push to.</summary>
    public Dictionary<string, string> Accounts { get; } = [];

    /// <summary>Takes passwords itself, and has no token server.</summary>
    public bool IsBasic { get; init; }

    /// <summary>The parameters of a challenge after its realm. Null names what the request needs.</summary>
    public string? Challenge { get; init; }

    /// <summary>The status for a valid token or password that does not cover the request.</summary>
    public HttpStatusCode Insufficient { get; init; } = HttpStatusCode.Unauthorized;

    /// <summary>Answers in place of the registry, unless it returns null.</summary>
    public Func<HttpRequestMessage, HttpResponseMessage?> Intercept { get; set; } = _ => null;

    /// <summary>Each as the login, a space, and the decoded query.</summary>
    public List<string> TokenRequests { get; } = [];

    public static HttpResponseMessage Error(HttpStatusCode status, string message) =>
        new(status) { Content = new StringContent($$"""{"errors":[{"message":"{{message}}"}]}""") };

    public RegistryClient Connect(Func<RegistryQuery, RegistryAccess> find) =>
        new(_ => this, (query, _) => Task.FromResult(find(query)), TimeProvider.System);

    protected override Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request,
        CancellationToken cancellationToken
    )
    {
        bool isForToken = request.RequestUri!.AbsolutePath == "/token";
        return Task.FromResult(Intercept(request) ?? (isForToken ? IssueToken(request) : Serve(request)));
    }

    private static string LoginOf(HttpRequestMessage request) =>
        request.Headers.Authorization is { Scheme: "Basic", Parameter: { } text }
            ? Encoding.UTF8.GetString(Convert.FromBase64String(text))
            : "";

    private HttpResponseMessage IssueToken(HttpRequestMessage request)
    {
        string login = LoginOf(request);
        TokenRequests.Add($"{login} {Uri.UnescapeDataString(request.RequestUri!.Query)}");
        if (login.Length > 0 && !Accounts.ContainsKey(login))
        {
            return new(HttpStatusCode.Unauthorized) { Content = new StringContent("""{"details":"expired"}""") };
        }

        string scope = HttpUtility.ParseQueryString(request.RequestUri.Query).GetValues("scope")?[0] ?? "";
        bool isGranted = scope.StartsWith(
            $"repository:{Accounts.GetValueOrDefault(login, "public")}",
            StringComparison.Ordinal
        );
        return new() { Content = new StringContent($$"""{"token":"{{(isGranted ? scope : "none")}}"}""") };
    }

    private HttpResponseMessage Serve(HttpRequestMessage request)
    {
        string path = request.RequestUri!.AbsolutePath["/v2/".Length..];
        string repository = path.Split(["/manifests/", "/blobs/"], StringSplitOptions.None)[0];
        bool isRead = request.Method == HttpMethod.Get || request.Method == HttpMethod.Head;
        string needed = $"repository:{repository}:{(isRead ? "pull" : "pull,push")}";
        if (request.Headers.Authorization is not { Parameter: { } given })
        {
            return Deny(HttpStatusCode.Unauthorized, needed);
        }

        bool isAllowed = IsBasic
            ? Accounts.TryGetValue(LoginOf(request), out string? own)
                && repository.StartsWith(own, StringComparison.Ordinal)
            : given.StartsWith(needed, StringComparison.Ordinal);
        if (!isAllowed && path.Length > 0)
        {
            return Deny(Insufficient, needed);
        }

        if (request.Method == HttpMethod.Head && path.Contains("/blobs/", StringComparison.Ordinal))
        {
            return new(HttpStatusCode.NotFound);
        }

        HttpResponseMessage response = new() { Content = new StringContent("{}") };
        response.Headers.Location = new Uri($"/v2/{repository}/blobs/uploads/1", UriKind.Relative);
        response.Headers.Add("Docker-Content-Digest", BlobDigest.Of("{}"u8));
        return response;
    }

    private HttpResponseMessage Deny(HttpStatusCode status, string needed)
    {
        HttpResponseMessage response = Error(status, "denied");
        if (status == HttpStatusCode.Unauthorized)
        {
            string parameters = Challenge ?? $",service=\"mock\",scope=\"{needed}\"";
            response.Headers.WwwAuthenticate.Add(
                new(IsBasic ? "Basic" : "Bearer", $"realm=\"https://{Name}/token\"{parameters}")
            );
        }

        return response;
    }
}
