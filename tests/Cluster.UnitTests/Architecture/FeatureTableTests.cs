using Cluster.UnitTests.Manual;
using Xunit;

namespace Cluster.UnitTests.Architecture;

/// <summary>Keeps the table of features in src/ARCHITECTURE.md true when files move.</summary>
public sealed class FeatureTableTests
{
    [Theory]
    [InlineData("Decided in", "src")]
    [InlineData("Carried out in", "src")]
    [InlineData("Tested in", "tests")]
    public void Every_feature_names_paths_that_exist(string heading, string directory)
    {
        string[][] table = ReadTable();
        int column = Array.IndexOf(table[0], heading);
        string[][] features = [.. table.Where(row => row[0] is not ("Feature" or "---"))];
        Assert.NotEmpty(features);

        Assert.All(features, feature =>
        {
            string[] paths = [.. Page.CodeIn(feature[column]).Select(path => $"{directory}/Cluster.{path}")];
            Assert.True(paths.Length > 0, $"{feature[0]} has no path under '{heading}'");
            Assert.All(paths, path => Assert.True(HasCode(path), $"{path} is gone: update src/ARCHITECTURE.md"));
        });
    }

    /// <summary>A directory must contain code, because a move can leave an empty one behind.</summary>
    private static bool HasCode(string path)
    {
        string fullPath = Path.Combine(Sources.Root, path);
        return Directory.Exists(fullPath) ? Sources.Files(path, "*.cs").Any() : File.Exists(fullPath + ".cs");
    }

    /// <summary>Returns the cells of each line of all tables, with their headings and separators.</summary>
    private static string[][] ReadTable() =>
        [
            .. Sources
                .Read("src/ARCHITECTURE.md")
                .Split('\n')
                .SkipWhile(line => !line.StartsWith("| Feature |", StringComparison.Ordinal))
                .TakeWhile(line => !line.StartsWith("## ", StringComparison.Ordinal))
                .Where(line => line.StartsWith('|'))
                .Select(line => line.Trim('|').Split('|', StringSplitOptions.TrimEntries)),
        ];
}
