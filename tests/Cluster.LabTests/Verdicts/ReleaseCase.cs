namespace Cluster.LabTests.Verdicts;

/// <summary>A release that follows a good one, and what all views must say about it.</summary>
/// <param name="Stack">Also names the case.</param>
/// <param name="Second">The release under test. If it is to be superseded, version 3 follows while it hangs.</param>
/// <param name="Verdict">Its outcome.</param>
/// <param name="Served">The version of the site at the end.</param>
internal sealed record ReleaseCase(string Stack, SiteFile Second, string Verdict, string Served)
{
    public const string Succeeded = "succeeded";
    public const string Failed = "failed";
    public const string Superseded = "superseded";

    public SiteFile First { get; init; } = new("v1");

    public bool UsesGit { get; init; }

    public bool TakesSnapshots { get; init; }

    public bool BreaksWorker { get; init; }

    /// <summary>A pattern for the standard error of the command that waits.</summary>
    public string Prints { get; init; } = "";

    /// <summary>The outcomes at the end, oldest first. Git rolls a failed release back with another.</summary>
    public string History =>
        (Verdict, UsesGit) is (Superseded, _) or (Failed, true)
            ? $"{Succeeded} {Verdict} {Succeeded}"
            : $"{Succeeded} {Verdict}";
}
