namespace Cluster.Manager.Git;

/// <summary>A poll or checkout has failed. The message is for the user, and contains no credentials.</summary>
internal sealed class GitException(string message, bool mayBeTransient) : Exception(message)
{
    public bool MayBeTransient => mayBeTransient;
}
