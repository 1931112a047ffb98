using Cluster.Model.Git;

namespace Cluster.DockerFormat.Events;

/// <summary>Adds what has changed about the Git sync of a stack to its event.</summary>
internal static class GitAttributes
{
    public static void Add(EventAttributes attributes, GitSync? git, GitSync? before)
    {
        attributes.Changed("git", before?.State, git?.State);
        if (git is null)
        {
            return;
        }

        if (git.Attempt is { } attempt && attempt.State != before?.Attempt?.State)
        {
            attributes.Add("commit", GitSync.Abbreviate(attempt.Commit));
        }

        if (git.Problem.Length > 0 && git.Problem != before?.Problem)
        {
            attributes.Add("message", git.Problem);
        }

        if (!git.Drift.IsEmpty && git.Drift != before?.Drift)
        {
            attributes.Add("drift", string.Join("; ", git.Drift));
        }
    }
}
