using System.Text.Json;
using System.Text.Json.Nodes;

namespace Cluster.Manager.Routes.Acme;

/// <summary>A response of an ACME server.</summary>
/// <param name="Json">Empty if the body is not a JSON object.</param>
internal sealed record AcmeResponse(int Status, string Body, JsonObject Json, string Location, TimeSpan RetryAfter)
{
    /// <summary>Let's Encrypt's longest rate limit lasts a week.</summary>
    public static readonly TimeSpan MaxRetryAfter = TimeSpan.FromDays(7);

    public static async Task<AcmeResponse> ReadAsync(
        HttpResponseMessage response,
        DateTimeOffset now,
        CancellationToken ct
    )
    {
        string body = await response.Content.ReadAsStringAsync(ct);

        // A date is by the server's clock, which may differ from this one.
        TimeSpan? untilDate = response.Headers.RetryAfter?.Date - (response.Headers.Date ?? now);
        TimeSpan wait = response.Headers.RetryAfter?.Delta ?? untilDate ?? TimeSpan.Zero;
        wait = TimeSpan.FromTicks(Math.Clamp(wait.Ticks, 0, MaxRetryAfter.Ticks));
        return new((int)response.StatusCode, body, Parse(body), response.Headers.Location?.OriginalString ?? "", wait);
    }

    public string Text(string name) =>
        Json[name]?.ToString()
        ?? throw new AcmeException($"the server's response has no '{name}': is the URL that of an ACME directory?")
        {
            IsTransient = true,
        };

    public bool IsError(string type) => $"{Json["type"]}" == $"urn:ietf:params:acme:error:{type}";

    public AcmeResponse OrThrow()
    {
        if (Status is >= 200 and < 300)
        {
            return this;
        }

        throw new AcmeException(Json["detail"]?.ToString() ?? $"the server responded with status {Status}")
        {
            Status = Status,
            IsTransient = Status is 408 or 429 or >= 500 || IsError("badNonce") || IsError("rateLimited"),
            RetryAfter = RetryAfter,
        };
    }

    private static JsonObject Parse(string body)
    {
        try
        {
            return JsonNode.Parse(body) as JsonObject ?? [];
        }
        catch (JsonException)
        {
            return [];
        }
    }
}
