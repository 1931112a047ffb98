using Cluster.Model;

namespace Cluster.Setup;

/// <summary>A version such as <c>0.2.0+20261229101500.g1a2b3c4d</c>: the release, then the build.</summary>
internal sealed record PackageVersion(Version Release, string Text)
{
    /// <summary>Orders as apt does: builds of one release begin with their time.</summary>
    public static Comparer<PackageVersion> Order { get; } =
        Comparer<PackageVersion>.Create(
            static (a, b) =>
                a.Release == b.Release ? string.CompareOrdinal(a.Text, b.Text) : a.Release.CompareTo(b.Release)
        );

    /// <summary>The highest feature level that this version is known to read. A later release may read more.</summary>
    public int FeatureLevel =>
        Release switch
        {
            { Major: 0, Minor: < 2 } => FeatureLevels.Second,
            { Major: 0, Minor: 2 } => FeatureLevels.Third,
            { Major: 0, Minor: 3 } => FeatureLevels.Fourth,
            _ => FeatureLevels.Fifth,
        };

    /// <summary>Returns null if the text is no version.</summary>
    public static PackageVersion? Parse(string text)
    {
        bool isPlain = text.All(static c => char.IsAsciiLetterOrDigit(c) || c is '.' or '+' or '-' or '~');
        return isPlain && Version.TryParse(text.Split('+', '-', '~')[0], out Version? release)
            ? new PackageVersion(release, text)
            : null;
    }

    public bool IsOlderThan(string version) => Parse(version) is { } other && Order.Compare(this, other) < 0;

    public override string ToString() => Text;
}
