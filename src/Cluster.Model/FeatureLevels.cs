using System.Globalization;
using System.Reflection;

namespace Cluster.Model;

/// <summary>
/// The feature level defines what the replicated state may contain. The cluster record holds the current level. The
/// leader raises it when all managers can read the next one, and it never decreases. Code that writes something new
/// first compares the record's level with a constant here. Levels 1 to 4 are released, and so frozen. A new
/// stored field, enum value or table belongs to level 5:
/// <list type="number">
/// <item>write the new data only if the cluster record is at that level: <c>view.Cluster is { FeatureLevel: >=
/// FeatureLevels.Fifth }</c>;</item>
/// <item>let a control loop backfill existing records when the level rises, because there is no migration step;</item>
/// <item>read both forms, because the log keeps old entries until a snapshot replaces them.</item>
/// </list> Control plane tests fail if anything written at a frozen level is unknown to that level's release
/// (<c>FeatureLevelGuard</c>). They start at <see cref="Supported"/>, so also test a new feature at the level below.
/// To start the next level, add a constant here, and set <c>ClusterFeatureLevel</c> in this project's file to its number.
/// </summary>
public static class FeatureLevels
{
    /// <summary>The format that commit 2c7373d7 writes.</summary>
    public const int First = 1;

    /// <summary>The format that commit d3ed8b64 writes.</summary>
    public const int Second = 2;

    /// <summary>The format that commit 3f94be66 writes.</summary>
    public const int Third = 3;

    /// <summary>The format that commit bb074d12 writes.</summary>
    public const int Fourth = 4;

    /// <summary>The format that this version writes. It is not released, so it can still grow.</summary>
    public const int Fifth = 5;

    /// <summary>Refuses something that needs a higher level than the cluster has.</summary>
    /// <param name="what">The start of the sentence, such as "tasks cannot be moved".</param>
    public static ClusterError TooLow(string what) => ClusterError.FailedPrecondition(
        $"{what} until all managers run this version: 'cluster node ls' shows their versions").With(ErrorReasons.UpgradeNeeded);

    /// <summary>The highest level that this build can read.</summary>
    public static int Supported { get; } = typeof(FeatureLevels).Assembly.GetCustomAttributes<AssemblyMetadataAttribute>()
        .Where(static data => data.Key == "ClusterFeatureLevel")
        .Select(static data => int.Parse(data.Value!.Split('=')[1], CultureInfo.InvariantCulture)).Single();
}
