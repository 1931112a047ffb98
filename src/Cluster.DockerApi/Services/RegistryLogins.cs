using Cluster.Api.V1;
using Grpc.Core;

namespace Cluster.DockerApi.Services;

/// <summary>
/// Handles registry credentials, which Docker clients store and send with each request that needs them. Pulls, pushes
/// and builds use them for that request only. Services run on nodes that have no credentials, so those sent with a
/// service are stored in the cluster, for the repositories of its images and for as long as the service exists.
/// </summary>
internal sealed class RegistryLogins(NodeConnection node)
{
    /// <summary>The header that carries a request's credentials.</summary>
    public const string Header = "X-Registry-Auth";

    /// <summary>
    /// Serves <c>POST /auth</c>, which fails if the registry rejects the login. The client stores the login until it
    /// logs out.
    /// </summary>
    public async Task LogInAsync(ApiCall call)
    {
        Registry registry = Read(new JsonFields(await call.BodyAsync()), RegistryName.Default)
            ?? throw ApiException.Invalid("username: a login is required");
        await SetAsync(new SetRegistryRequest { Registry = registry, CheckOnly = true }, call.Ct);
        await call.ReplyAsync(new JsonObject { ["Status"] = "Login Succeeded", ["IdentityToken"] = "" });
    }

    /// <summary>Stores the login sent with a service, beside the cluster's other logins.</summary>
    /// <param name="header">As for <see cref="Of"/>.</param>
    /// <param name="spec">The service.</param>
    /// <param name="ct">Cancels the call.</param>
    /// <returns>A warning if the login cannot be stored. The image may still be on the nodes, or public.</returns>
    public async Task<IReadOnlyList<string>> TakeAsync(string header, Model.Specs.ServiceSpec spec, CancellationToken ct)
    {
        if (Of(header, spec.Container.Image).FirstOrDefault() is not { } login) return [];
        ImageReference[] images = [.. spec.Container.Images().Select(ImageReference.Parse).Where(image => image.IsOk).Select(image => image.Value)];

        // A login for another registry than the image's is one for a mirror.
        ImageReference[] there = [.. images.Where(image => image.Domain == login.Name)];
        try
        {
            foreach (string repository in (there.Length > 0 ? there : images).Select(static image => image.Path).Distinct())
                await SetAsync(new SetRegistryRequest { Registry = login, Repository = repository, Service = spec.Name, Unchecked = true }, ct);
            return [];
        }
        catch (RpcException e) when (e.StatusCode is StatusCode.FailedPrecondition or StatusCode.Unavailable)
        {
            return [$"the registry login of {login.User} was not stored: {e.Status.Detail}"];
        }
    }

    /// <summary>Returns the login in a header, if there is one.</summary>
    /// <param name="header">JSON in base64, as Docker clients send it. There is no login if it is empty or names no
    /// user.</param>
    /// <param name="image">Determines the registry if the header names none.</param>
    public static IEnumerable<Registry> Of(string header, string image)
    {
        if (header.Length == 0) return [];
        string registry = ImageReference.Parse(image) is { IsOk: true, Value: var reference } ? reference.Domain : RegistryName.Default;
        return Read(new JsonFields(Decode(header)), registry) is { } login ? [login] : [];
    }

    /// <summary>
    /// All that a client has, whether they are needed or not. Those with an access token are left out.
    /// </summary>
    /// <param name="header">JSON in base64, with the registries' names.</param>
    public static IEnumerable<Registry> AllOf(string header) => header.Length == 0 ? [] : Decode(header)
        .Where(static login => login.Value is JsonObject given && !IsOfAccount(login.Key, given))
        .Where(static login => RegistryName.Parse(login.Key).IsOk) // docker-py sends {"auths": {}} after a logout
        .Select(static login => Read(new JsonFields((JsonObject)login.Value!), RegistryName.Parse(login.Key).OrRefuse())).OfType<Registry>();

    /// <summary>
    /// The Docker client stores account tokens next to the logins, under addresses that are not registries.
    /// </summary>
    private static bool IsOfAccount(string registry, JsonObject login) =>
        registry.EndsWith("/access-token", StringComparison.Ordinal) || registry.EndsWith("/refresh-token", StringComparison.Ordinal)
            || (login["registrytoken"] is JsonValue token && token.ToString().Length > 0);

    /// <summary>
    /// Returns null if the object names no user. dockerode sends the service itself when there is no login.
    /// </summary>
    private static Registry? Read(JsonFields login, string otherwise)
    {
        string address = login.Text("serveraddress"), user = login.Text("username"), password = login.Text("password");
        login.Text("email"); // registries ask for it no longer
        login.Text("auth"); // user and password once more, in base64
        if (login.Text("identitytoken") is { Length: > 0 } token)
            (user, password) = (Model.Objects.Registry.IdentityTokenUser, token);
        if (user.Length == 0) return null;
        login.RefuseRest();
        return new Registry { Name = address.Length > 0 ? RegistryName.Parse(address).OrRefuse() : otherwise, User = user, Password = password };
    }

    private Task SetAsync(SetRegistryRequest request, CancellationToken ct) =>
        node.ChangeAsync(id => node.Control.SetRegistryAsync(new SetRegistryRequest(request) { RequestId = id }, node.Soon(ct)), ct);

    private static JsonObject Decode(string header)
    {
        try
        {
            string padded = header.Replace('-', '+').Replace('_', '/').TrimEnd('=');
            padded += new string('=', (4 - (padded.Length % 4)) % 4);
            return RequestJson.Parse(Convert.FromBase64String(padded), $"{Header} in base64") as JsonObject ?? [];
        }
        catch (FormatException)
        {
            throw ApiException.Invalid($"{Header} is not JSON in base64");
        }
    }
}
