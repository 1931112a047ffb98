using System.Net.Http.Headers;
using System.Text.RegularExpressions;

namespace Cluster.Containers.Registries;

/// <summary>A registry's authentication challenge: it requires a token from <paramref name="Realm"/>.</summary>
/// <param name="Realm">The token server.</param>
/// <param name="Service">The registry's name at that server.</param>
/// <param name="Scope">The access that the token must grant.</param>
internal sealed partial record RegistryChallenge(Uri Realm, string Service, string Scope)
{
    /// <summary>
    /// Parses the header <c>WWW-Authenticate: Bearer realm="…",service="…",scope="…"</c>. Returns null if there is no
    /// usable challenge.
    /// </summary>
    public static RegistryChallenge? Of(HttpHeaderValueCollection<AuthenticationHeaderValue> headers)
    {
        string? text = headers.FirstOrDefault(header => header.Scheme.Equals("Bearer", StringComparison.OrdinalIgnoreCase))?.Parameter;
        if (text is null) return null;
        Dictionary<string, string> values = new(StringComparer.OrdinalIgnoreCase);
        foreach (Match match in Parameter().Matches(text)) values[match.Groups["name"].Value] = match.Groups["value"].Value;
        return Uri.TryCreate(values.GetValueOrDefault("realm"), UriKind.Absolute, out Uri? realm)
            ? new RegistryChallenge(realm, values.GetValueOrDefault("service", ""), values.GetValueOrDefault("scope", ""))
            : null;
    }

    [GeneratedRegex("""(?<name>[a-z_]+)\s*=\s*"(?<value>[^"]*)"|(?<name>[a-z_]+)\s*=\s*(?<value>[^",\s]+)""", RegexOptions.IgnoreCase)]
    private static partial Regex Parameter();
}
