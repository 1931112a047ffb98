using System.Buffers.Text;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;

namespace Cluster.Manager.Routes.Acme;

/// <summary>The steps of one order (RFC 8555, 7.4). Each throws <see cref="AcmeException"/> if it fails.</summary>
/// <param name="server">A connection whose account is registered.</param>
internal sealed class AcmeClient(AcmeConnection server, TimeProvider time)
{
    private const int MaxReads = 4;

    private static readonly TimeSpan MinPause = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan MaxPause = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan ValidationPatience = TimeSpan.FromMinutes(4);

    /// <summary>A slower order gives its place to others, and is resumed later.</summary>
    private static readonly TimeSpan IssuancePatience = TimeSpan.FromMinutes(1);

    /// <param name="profile">Empty for the default.</param>
    /// <param name="replaces">The identifier of the certificate that is renewed (RFC 9773), or empty.</param>
    public async Task<AcmeResponse> PlaceAsync(string host, string profile, string replaces, CancellationToken ct)
    {
        AcmeResponse directory = await server.GetDirectoryAsync(ct);
        JsonObject order = new()
        {
            ["identifiers"] = new JsonArray(new JsonObject { ["type"] = "dns", ["value"] = host }),
        };
        if (profile.Length > 0)
        {
            RequireProfile(directory, profile);
            order["profile"] = profile;
        }

        if (replaces.Length > 0 && directory.Json.ContainsKey("renewalInfo"))
        {
            try
            {
                order["replaces"] = replaces;
                return await server.PostAsync(directory.Text("newOrder"), order, ct);
            }
            catch (AcmeException e) when (!e.IsTransient && e.RetryAfter == TimeSpan.Zero)
            {
                // An abandoned order may have replaced the certificate, or it belongs to a former account.
                order.Remove("replaces");
            }
        }

        return await server.PostAsync(directory.Text("newOrder"), order, ct);
    }

    /// <param name="type">The challenge, such as <c>http-01</c>.</param>
    /// <param name="solver">Not used for a name that is proven already.</param>
    public async Task AuthorizeAsync(AcmeResponse order, string type, IChallengeSolver solver, CancellationToken ct)
    {
        // An order has one name, and so at most one authorization.
        if (order.Json["authorizations"]?.AsArray().FirstOrDefault()?.ToString() is not { } url)
        {
            return;
        }

        AcmeResponse authorization = await ReadAsync(url, ct);
        if (authorization.Text("status") == "valid")
        {
            return;
        }

        JsonNode challenge = authorization
            .Json["challenges"]
            ?.AsArray()
            .FirstOrDefault(one => $"{one?["type"]}" == type)
            ?? throw new AcmeException($"the server does not offer {type} for this name");
        string token = $"{challenge["token"]}";
        await solver.PresentAsync(token, server.KeyAuthorizationOf(token), ct);
        if ($"{challenge["status"]}" != "processing")
        {
            await server.PostAsync($"{challenge["url"]}", [], ct);
        }

        await PollAsync(url, ValidationPatience, ct);
    }

    /// <summary>Returns the chain of an authorized order in PEM. It goes on wherever an earlier call has stopped.</summary>
    public async Task<string> CompleteAsync(string url, string host, ECDsa key, CancellationToken ct)
    {
        AcmeResponse order = await PollAsync(url, IssuancePatience, ct);
        if (order.Text("status") == "ready")
        {
            CertificateRequest request = new(new X500DistinguishedName(""), key, HashAlgorithmName.SHA256);
            request.CertificateExtensions.Add(SiteRoot.NamesOf(host));
            JsonObject payload = new() { ["csr"] = Base64Url.EncodeToString(request.CreateSigningRequest()) };
            await server.PostAsync(order.Text("finalize"), payload, ct);
            order = await PollAsync(url, IssuancePatience, ct);
        }

        return (await ReadAsync(order.Text("certificate"), ct)).Body;
    }

    /// <summary>A server without profiles would ignore the field.</summary>
    private static void RequireProfile(AcmeResponse directory, string profile)
    {
        JsonObject offered = directory.Json["meta"]?["profiles"] as JsonObject ?? [];
        if (!offered.ContainsKey(profile))
        {
            string names = string.Join(", ", offered.Select(static one => one.Key).DefaultIfEmpty("none"));
            throw new AcmeException($"the server has no profile '{profile}'; it offers {names}");
        }
    }

    /// <summary>Waits until an order or authorization is ready or valid.</summary>
    private async Task<AcmeResponse> PollAsync(string url, TimeSpan patience, CancellationToken ct)
    {
        TimeSpan waited = TimeSpan.Zero;
        while (true)
        {
            AcmeResponse response = await ReadAsync(url, ct);
            string status = response.Text("status");
            if (status is "ready" or "valid")
            {
                return response;
            }

            // Some servers leave a failed challenge pending, and try no more.
            JsonArray? challenges = response.Json["challenges"]?.AsArray();
            JsonNode? error = response.Json["error"]
                ?? challenges?.Select(static one => one?["error"]).OfType<JsonNode>().FirstOrDefault();
            if (error is not null || status is not ("pending" or "processing"))
            {
                throw new AcmeException(error?["detail"]?.ToString() ?? $"the server reports '{status}'");
            }

            // An order can be resumed after a long wait, but the proof for an authorization would be gone by then.
            TimeSpan asked = challenges is not null && response.RetryAfter > MaxPause ? MaxPause : response.RetryAfter;
            TimeSpan pause = Longer(asked, MinPause + (waited / 4));
            waited += pause;
            if (waited > patience)
            {
                throw new AcmeException($"the server still reports '{status}'")
                {
                    IsTransient = true,
                    RetryAfter = asked,
                };
            }

            await Task.Delay(pause, time, ct);
        }
    }

    /// <summary>Also retries a 404, which a server's lagging replica returns for a new resource.</summary>
    private async Task<AcmeResponse> ReadAsync(string url, CancellationToken ct)
    {
        for (int attempt = 1; ; attempt++)
        {
            try
            {
                return await server.PostAsync(url, null, ct);
            }
            catch (AcmeException e) when (attempt < MaxReads && MayPassSoon(e))
            {
                await Task.Delay(Longer(e.RetryAfter, MinPause * attempt), time, ct);
            }
        }

        static bool MayPassSoon(AcmeException e) => (e.IsTransient || e.Status == 404) && e.RetryAfter <= MaxPause;
    }

    private static TimeSpan Longer(TimeSpan one, TimeSpan other) => one > other ? one : other;
}
