namespace Cluster.Containers.Registries;

/// <summary>A registry request failed. The message is for the user who named the image.</summary>
/// <param name="IsTemporary">A retry may succeed soon.</param>
internal sealed class RegistryException(string message, bool IsTemporary, Exception? cause = null) : Exception(message, cause)
{
    public bool IsTemporary { get; } = IsTemporary;

    /// <summary>The requested object does not exist.</summary>
    public bool IsMissing { get; init; }

    /// <summary>The registry denied access to this user.</summary>
    public bool IsForbidden { get; init; }

    /// <summary>The registry is busy, and has said when to try again: earlier attempts are of no use.</summary>
    public bool AsksForPause { get; init; }

    /// <summary>What the server said when it denied access, in parentheses after a space. May be empty.</summary>
    public string Quote { get; init; } = "";

    /// <summary>Returns the same error, extended with what was tried before the registry.</summary>
    public RegistryException Beside(string other) =>
        new($"{Message}; {other}", IsTemporary, this) { IsMissing = IsMissing, IsForbidden = IsForbidden, AsksForPause = AsksForPause };
}
