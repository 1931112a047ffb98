using Cluster.Traefik.Rules;

namespace Cluster.Traefik;

/// <summary>What a Traefik service tells about the labels that Traefik 2 and 3 read differently.</summary>
/// <param name="IsThird">Whether the image is known to be Traefik 3.</param>
/// <param name="DefaultSyntax">Applies to routers without <c>ruleSyntax</c>.</param>
internal readonly record struct TraefikVersion(bool IsThird, RuleSyntax DefaultSyntax)
{
    /// <param name="image">Only the tags of an image named traefik are Traefik's versions.</param>
    /// <param name="defaultSyntax">The value of <c>core.defaultRuleSyntax</c>.</param>
    public static TraefikVersion Of(string image, string? defaultSyntax)
    {
        string tag = new TraefikImage(image).Version;
        RuleSyntax? ofImage = Parse("v" + tag.TrimStart('v').Split('.', '-')[0]);
        return new(ofImage == RuleSyntax.V3, Parse(defaultSyntax) ?? ofImage ?? RuleSyntax.Either);
    }

    public RuleSyntax SyntaxOf(TraefikObject router) => Parse(router["rulesyntax"]) ?? DefaultSyntax;

    private static RuleSyntax? Parse(string? name) =>
        name switch
        {
            "v2" => RuleSyntax.V2,
            "v3" => RuleSyntax.V3,
            _ => null,
        };
}
