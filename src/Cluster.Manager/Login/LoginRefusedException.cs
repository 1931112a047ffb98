namespace Cluster.Manager.Login;

/// <summary>A login is refused, or its provider failed. The message may be shown to an anonymous caller.</summary>
internal sealed class LoginRefusedException(string message) : Exception(message)
{
    private const int MaxQuoted = 200;

    /// <summary>Shortens the text of a provider or token for a message.</summary>
    public static string Quote(string? text) =>
        string.Concat(
            (text ?? "").Take(MaxQuoted).Select(static character => char.IsControl(character) ? ' ' : character)
        );
}
