using Cluster.Model.Placement;

namespace Cluster.Model.Images;

/// <summary>A Linux platform that an image is built for. Equal platforms are equal however they were written.</summary>
/// <param name="Architecture">As images name it, such as <c>arm64</c>.</param>
/// <param name="Variant">Such as <c>v7</c>. Empty for the baseline of amd64 and arm64.</param>
public sealed record BuildPlatform(string Architecture, string Variant = "")
{
    private static readonly SortedDictionary<string, string[]> Variants = new(StringComparer.Ordinal)
    {
        ["386"] = [""],
        ["amd64"] = ["", "v2", "v3", "v4"],
        ["arm"] = ["v5", "v6", "v7"],
        ["arm64"] = ["", "v9"],
        ["loong64"] = [""],
        ["ppc64le"] = [""],
        ["riscv64"] = [""],
        ["s390x"] = [""],
    };

    /// <summary>Normalizes what an image or a user says.</summary>
    public static BuildPlatform Of(string architecture, string variant = "") =>
        (PlatformNames.Architecture(architecture), variant) switch
        {
            ("amd64", "v1") => new BuildPlatform("amd64"),
            ("arm64", "v8") => new BuildPlatform("arm64"),
            ("arm", "") => new BuildPlatform("arm", "v7"),
            var (name, _) => new BuildPlatform(name, variant),
        };

    /// <param name="text">Such as <c>linux/amd64</c>, <c>linux/arm64/v8</c> or <c>x86_64</c>.</param>
    /// <param name="own">What <c>linux</c> alone stands for.</param>
    public static Result<BuildPlatform> Parse(string text, BuildPlatform own)
    {
        string[] parts = text.Trim().ToLowerInvariant().Replace("x86-64", "amd64", StringComparison.Ordinal).Split('/');
        if (parts is ["linux"])
        {
            return own;
        }

        BuildPlatform? platform = (parts[0] is "linux" ? parts[1..] : parts) switch
        {
            [var architecture] => Of(architecture),
            [var architecture, var variant] => Of(architecture, variant),
            _ => null,
        };
        if (platform is null || !Variants.TryGetValue(platform.Architecture, out string[]? variants))
        {
            return ClusterError.Invalid(
                $"'{text}' is not a platform to build for: write linux/ and one of {string.Join(", ", Variants.Keys)}"
            );
        }

        if (!variants.Contains(platform.Variant, StringComparer.Ordinal))
        {
            IEnumerable<BuildPlatform> known = variants.Select(variant => platform with { Variant = variant });
            return ClusterError.Invalid($"'{text}' has an unknown variant: write {string.Join(" or ", known)}");
        }

        return platform;
    }

    /// <summary>Returns each platform of a list with commas once, in an order that does not depend on the list's.</summary>
    public static Result<IReadOnlyList<BuildPlatform>> ParseList(string text, BuildPlatform own)
    {
        SortedDictionary<string, BuildPlatform> platforms = new(StringComparer.Ordinal);
        foreach (string item in text.Split(',', StringSplitOptions.RemoveEmptyEntries))
        {
            Result<BuildPlatform> platform = Parse(item, own);
            if (platform.Error is { } error)
            {
                return error;
            }

            platforms[platform.Value.ToString()] = platform.Value;
        }

        return platforms.Values.ToArray();
    }

    /// <summary>Whether a CPU of this platform runs programs of the other, which may be an older variant.</summary>
    public bool Runs(BuildPlatform other) =>
        string.Equals(Architecture, other.Architecture, StringComparison.Ordinal)
        && string.CompareOrdinal(other.Variant, Variant) <= 0;

    public override string ToString() =>
        Variant.Length > 0 ? $"linux/{Architecture}/{Variant}" : $"linux/{Architecture}";
}
