using System.Text.Json;

namespace Cluster.Model.Login;

/// <summary>The claims of a verified token. Each is a list of texts; objects are left out.</summary>
public sealed class LoginClaims
{
    private const string VerifiedClaim = "email_verified";

    private readonly Dictionary<string, string[]> _values = new(StringComparer.Ordinal);

    /// <param name="payload">A JSON object.</param>
    public LoginClaims(JsonElement payload)
    {
        foreach (JsonProperty claim in payload.EnumerateObject())
        {
            IEnumerable<JsonElement> values =
                claim.Value.ValueKind == JsonValueKind.Array ? claim.Value.EnumerateArray() : [claim.Value];
            _values[claim.Name] = [.. values.Select(TextOf).OfType<string>()];
        }

        // At many providers, users can enter any address.
        if (Find(VerifiedClaim) != "true")
        {
            _values.Remove(LoginProvider.EmailClaim);
        }
    }

    public string Subject => Find("sub") ?? "";

    /// <summary>An email address counts only if it is verified.</summary>
    public IReadOnlyList<string> All(string claim) => _values.GetValueOrDefault(claim, []);

    /// <summary>Returns null unless the claim has exactly one value.</summary>
    public string? Find(string claim) => All(claim) is [{ Length: > 0 } only] ? only : null;

    /// <summary>Adds the claims that are missing here.</summary>
    public void Complete(LoginClaims others)
    {
        foreach ((string claim, string[] values) in others._values)
        {
            _values.TryAdd(claim, values);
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
