namespace Cluster.Compose;

/// <summary>An error or warning in a file. Lines and columns start at 1.</summary>
/// <param name="Key">The path from the root, such as <c>services.web.ports[0]</c>. Empty for the file itself.</param>
public sealed record ComposeProblem(string File, int Line, int Column, string Key, string Message)
{
    /// <summary>Uses the format of compilers, so that editors can find the position.</summary>
    public override string ToString() => $"{File}:{Line}:{Column}: {(Key.Length == 0 ? "" : Key + ": ")}{Message}";
}
