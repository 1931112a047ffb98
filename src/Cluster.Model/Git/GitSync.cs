namespace Cluster.Model.Git;

/// <summary>
/// The state of a stack that follows a Git branch. A new leader continues from this record alone. Stored since
/// <see cref="FeatureLevels.Third"/>.
/// </summary>
public sealed record GitSync
{
    /// <summary>The <see cref="PausedBecause"/> that a restore sets. It is stored, so it must not change.</summary>
    public const string AfterRestore = "after a restore from a backup";

    /// <summary>The author of the changes that a sync makes.</summary>
    public const string Actor = "git";

    private const int ShortCommitLength = 12;

    public required GitSource Source { get; init; }

    /// <summary>
    /// The id of the scoped identity that has set the source. Empty for all others. Without <see cref="Teams"/>, each
    /// sync has its scope.
    /// </summary>
    public string Follower { get; init; } = "";

    /// <summary>The teams whose rights each sync has. Stored since <see cref="FeatureLevels.Fourth"/>.</summary>
    public ValueList<string> Teams { get; init; } = [];

    public bool IsScoped => Follower.Length > 0 || !Teams.IsEmpty;

    /// <summary>Whose rights each sync has, for people.</summary>
    public string Rights =>
        Teams.IsEmpty ? (IsScoped ? $"identity {Follower}" : "the whole cluster") : $"team {string.Join(", ", Teams)}";

    /// <summary>Counts the requests of users for a sync. A request deploys even a commit that was tried before.</summary>
    public long Request { get; init; }

    /// <summary>Whether the sync for <see cref="Request"/> prunes, although the source does not.</summary>
    public bool RequestPrunes { get; init; }

    /// <summary>Why syncing is paused, such as "after a rollback". Empty if it is not.</summary>
    public string PausedBecause { get; init; } = "";

    /// <summary>Why the last poll failed. Empty if it succeeded.</summary>
    public string PollError { get; init; } = "";

    /// <summary>The <see cref="Request"/> at the poll that reported <see cref="PollError"/>.</summary>
    public long PollErrorRequest { get; init; }

    /// <summary>The latest attempt to deploy a commit. Null before the first.</summary>
    public GitAttempt? Attempt { get; init; }

    /// <summary>
    /// The attempt whose release is still watched, until the newer commit of <see cref="Attempt"/> is built and
    /// supersedes it. Stored since <see cref="FeatureLevels.Fourth"/>.
    /// </summary>
    public GitAttempt? Overtaken { get; init; }

    /// <summary>What the last successful attempt deployed. Null before the first.</summary>
    public GitContent? Synced { get; init; }

    public ClusterTime SyncedAt { get; init; }

    /// <summary>How the stack differs from <see cref="Synced"/>, as a line for each object.</summary>
    public ValueList<string> Drift { get; init; } = [];

    public bool IsPaused => PausedBecause.Length > 0;

    /// <summary>What needs attention, in one line. Empty if nothing does.</summary>
    public string Problem
    {
        get
        {
            if (PollError.Length > 0)
            {
                return PollError;
            }

            return Attempt is { State: GitAttemptState.Failed } failed
                ? $"commit {WithTag(Abbreviate(failed.Commit), failed.Tag)} failed: {failed.Error}"
                : "";
        }
    }

    /// <summary>One of paused, syncing, failed, drifted and synced.</summary>
    public string State =>
        this switch
        {
            { IsPaused: true } => "paused",
            { Attempt.IsActive: true } => "syncing",
            { Problem.Length: > 0 } => "failed",
            _ when Request > (Attempt?.Request ?? 0) => "syncing",
            { Drift.IsEmpty: false } => "drifted",
            _ => "synced",
        };

    /// <param name="tag">Empty for the commit of a branch.</param>
    public static string WithTag(string commit, string tag) => tag.Length == 0 ? commit : $"{commit} (tag {tag})";

    public static string Abbreviate(string commit) =>
        commit.Length > ShortCommitLength ? commit[..ShortCommitLength] : commit;
}
