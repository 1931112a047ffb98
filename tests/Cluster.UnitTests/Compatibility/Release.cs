using Cluster.Model;
using Cluster.UnitTests.Architecture;
using Google.Protobuf.Reflection;

namespace Cluster.UnitTests.Compatibility;

/// <summary>A commit that users run, and its recorded surface. README.md explains how to add one.</summary>
internal sealed class Release
{
    private Release(string commit, int featureLevel)
    {
        Commit = commit;
        FeatureLevel = featureLevel;
        Protocol = new ReleasedProtocol(FileDescriptorSet.Parser.ParseFrom(File.ReadAllBytes(PathOf("protoset"))));
    }

    /// <summary>Oldest first.</summary>
    public static IReadOnlyList<Release> All { get; } =
    [
        new("2c7373d7", FeatureLevels.First),
        new("d3ed8b64", FeatureLevels.Second),
        new("3f94be66", FeatureLevels.Third),
        new("bb074d12", FeatureLevels.Fourth),
    ];

    public string Commit { get; }

    /// <summary>The highest level that the release reads.</summary>
    public int FeatureLevel { get; }

    public ReleasedProtocol Protocol { get; }

    public string SurfacePath => PathOf("txt");

    /// <summary>Returns the oldest release of a feature level, or null if the level is not released yet.</summary>
    public static Release? ThatFroze(int level) => All.FirstOrDefault(release => release.FeatureLevel == level);

    private string PathOf(string extension) =>
        Path.Combine(Sources.Root, "tests/Cluster.UnitTests/Compatibility/Released", $"{Commit}.{extension}");
}
