namespace Cluster.Model.Specs;

/// <summary>The platform that an image declares. An empty string matches any.</summary>
/// <param name="Os">Such as <c>linux</c>.</param>
/// <param name="Architecture">Such as <c>arm64</c>.</param>
public sealed record ImagePlatform(string Os, string Architecture)
{
    public override string ToString() => $"{(Os.Length > 0 ? Os : "any")}/{(Architecture.Length > 0 ? Architecture : "any")}";
}
