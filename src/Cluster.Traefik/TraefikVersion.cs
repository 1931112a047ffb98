using Cluster.Traefik.Rules;

namespace Cluster.Traefik;

/// <summary>What a Traefik service tells about the labels that Traefik 2 and 3 read differently.</summary>
/// <param name="IsThird">Whether the image is known to be Traefik 3.</param>
/// <param name="DefaultSyntax">Applies to routers without <c>ruleSyntax</c>.</param>
internal readonly record struct TraefikVersion(bool IsThird, RuleSyntax DefaultSyntax)
{
    /// <summary>Whether the image is known to be one with <c>sanitizePath</c>, which came in 2.11.24 and 3.3.6.</summary>
    public bool SanitizesPaths { get; private init; }

    /// <param name="image">Only the tags of an image named traefik are Traefik's versions.</param>
    /// <param name="defaultSyntax">The value of <c>core.defaultRuleSyntax</c>.</param>
    public static TraefikVersion Of(string image, string? defaultSyntax)
    {
        string tag = new TraefikImage(image).Version;
        RuleSyntax? ofImage = Parse("v" + tag.TrimStart('v').Split('.', '-')[0]);
        return new(ofImage == RuleSyntax.V3, Parse(defaultSyntax) ?? ofImage ?? RuleSyntax.Either)
        {
            SanitizesPaths = new TraefikImage(image).IsNamedTraefik && HasSanitizePath(tag),
        };
    }

    public RuleSyntax SyntaxOf(TraefikObject router) => Parse(router["rulesyntax"]) ?? DefaultSyntax;

    /// <summary>A tag such as <c>v3.3</c> stands for the latest release that begins so.</summary>
    private static bool HasSanitizePath(string tag)
    {
        string[] numbers = [.. tag.TrimStart('v').Split('-')[0].Split('.'), "999", "999"];
        if (!Version.TryParse(string.Join('.', numbers[..3]), out Version? version))
        {
            return tag is "" or "latest";
        }

        return version >= (version.Major == 2 ? new Version(2, 11, 24) : new Version(3, 3, 6));
    }

    private static RuleSyntax? Parse(string? name) =>
        name switch
        {
            "v2" => RuleSyntax.V2,
            "v3" => RuleSyntax.V3,
            _ => null,
        };
}
