using System.Text.RegularExpressions;

namespace Cluster.Traefik;

/// <summary>Tells which parts of Traefik's files may be credentials.</summary>
internal static partial class TraefikCredentials
{
    private const RegexOptions Options = RegexOptions.IgnoreCase | RegexOptions.CultureInvariant;

    public static bool HasPasswordHash(string text) => PasswordHash().IsMatch(text);

    /// <summary>Whether a file with this text must be a secret.</summary>
    public static bool MayBeIn(string text) =>
        HasPasswordHash(text) || CredentialSetting().IsMatch(text) || MatcherValue().IsMatch(text);

    /// <summary>Returns the parts of a secret's setting that routes must not show.</summary>
    public static IEnumerable<string> Of(TraefikSetting setting)
    {
        string value = setting.Value;
        IEnumerable<string> parts = setting.Key.ToLowerInvariant().Split('.', '[') switch
        {
            [_, _, _, "basicauth", "users", ..] => [value, .. TraefikLabels.ListOf(value)],
            [_, _, _, "headers", "customrequestheaders" or "customresponseheaders", ..] =>
            [
                value.ReplaceLineEndings(" ").Replace('\t', ' '),
            ],
            [_, _, _, "forwardauth", "address"] or [_, _, _, "errors", "query"] => value.Split('?', 2).Skip(1),
            [_, "routers", _, "rule"] => MatcherValue().Matches(value).Select(static match => match.Groups[1].Value),
            _ => [],
        };
        return parts.Select(static part => part.Trim()).Where(static part => part.Length > 0);
    }

    [GeneratedRegex(@"\$(?:apr1|2[aby])\$|\{SHA\}")]
    private static partial Regex PasswordHash();

    [GeneratedRegex(
        """PRIVATE KEY|customRequestHeaders|(?:users|password|secret|token|key|authorization|hmacEncoded)["']?\s*[:=]|://[^/\s]+@""",
        Options
    )]
    private static partial Regex CredentialSetting();

    /// <summary>The value in <c>Header(`NAME`, `VALUE`)</c>, <c>Query(`NAME=VALUE`)</c> and their like.</summary>
    [GeneratedRegex("""(?:Header|Query)\w*\(\s*[`"][^`"=]*(?:[`"]\s*,\s*[`"]|=)([^`"]+)""", Options)]
    private static partial Regex MatcherValue();
}
