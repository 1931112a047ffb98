using System.Text.Json;

namespace Cluster.Model.Login;

/// <summary>The claims of a verified token. Each is a list of texts.</summary>
/// <remarks>A claim within an object is named by its path, such as <c>realm_access.roles</c>.</remarks>
public sealed class LoginClaims
{
    private const string VerifiedClaim = "email_verified";
    private const int MaxPathLength = 256;

    /// <summary>Lists the claims that must be fetched from elsewhere (OpenID Connect Core, 5.6.2).</summary>
    private const string DistributedClaim = "_claim_names";

    private readonly Dictionary<string, string[]> _values = new(StringComparer.Ordinal);
    private readonly HashSet<string> _distributed = new(StringComparer.Ordinal);

    /// <param name="payload">A JSON object.</param>
    /// <param name="trustsEmail">See <see cref="LoginProvider.TrustsEmail"/>.</param>
    public LoginClaims(JsonElement payload, bool trustsEmail = false)
    {
        Add(payload, prefix: "");
        if (payload.TryGetProperty(DistributedClaim, out JsonElement names) && names.ValueKind == JsonValueKind.Object)
        {
            _distributed.UnionWith(names.EnumerateObject().Select(static name => name.Name));
        }

        // At many providers, users can enter any address.
        if (!trustsEmail && Find(VerifiedClaim) != "true")
        {
            _values.Remove(LoginProvider.EmailClaim);
        }
    }

    public string Subject => Find("sub") ?? "";

    /// <summary>An email address counts only if it is verified.</summary>
    public IReadOnlyList<string> All(string claim) => _values.GetValueOrDefault(claim, []);

    /// <summary>Returns null unless the claim has exactly one value.</summary>
    public string? Find(string claim) => All(claim) is [{ Length: > 0 } only] ? only : null;

    /// <summary>Whether the token has only a reference to the claim, as Entra ID sends for over 200 groups.</summary>
    public bool IsLeftOut(string claim) => _distributed.Contains(claim) && All(claim).Count == 0;

    /// <summary>Adds the claims that are missing here.</summary>
    public void Complete(LoginClaims others)
    {
        foreach ((string claim, string[] values) in others._values)
        {
            _values.TryAdd(claim, values);
        }
    }

    /// <summary>Zitadel sends roles as the names of objects. Another member, such as <c>"admin": false</c>, grants nothing.</summary>
    private static IEnumerable<string?> TextsOf(JsonElement value) =>
        value.ValueKind switch
        {
            JsonValueKind.Array => value.EnumerateArray().Select(TextOf),
            JsonValueKind.Object => value.EnumerateObject().Where(IsObject).Select(static member => member.Name),
            _ => [TextOf(value)],
        };

    private static bool IsObject(JsonProperty member) => member.Value.ValueKind == JsonValueKind.Object;

    /// <summary>Inner claims come first, so that a claim with a dot in its own name replaces one with that path.</summary>
    private void Add(JsonElement holder, string prefix)
    {
        foreach (JsonProperty inner in holder.EnumerateObject().Where(IsObject))
        {
            if (prefix.Length + inner.Name.Length < MaxPathLength)
            {
                Add(inner.Value, $"{prefix}{inner.Name}.");
            }
        }

        foreach (JsonProperty claim in holder.EnumerateObject())
        {
            _values[prefix + claim.Name] = [.. TextsOf(claim.Value).OfType<string>()];
        }
    }

    private static string? TextOf(JsonElement value) =>
        value.ValueKind switch
        {
            JsonValueKind.String => value.GetString(),
            JsonValueKind.Number or JsonValueKind.True or JsonValueKind.False => value.GetRawText(),
            _ => null,
        };
}
