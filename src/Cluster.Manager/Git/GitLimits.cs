namespace Cluster.Manager.Git;

/// <summary>Keeps a hanging remote or a huge repository from using up a manager.</summary>
internal sealed record GitLimits
{
    public TimeSpan PollTimeout { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>For the download of a commit, and again for each step of its checkout.</summary>
    public TimeSpan FetchTimeout { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>For the download, and again for the checkout.</summary>
    public long MaxBytes { get; init; } = 1L << 30;

    public int MaxFiles { get; init; } = 200_000;

    /// <summary>The memory of each Git process.</summary>
    public long MaxMemoryBytes { get; init; } = 2L << 30;
}
