namespace Cluster.Model.Specs;

/// <summary>A secret or config that a container sees as a file, or a secret that it gets as an environment variable.</summary>
/// <param name="Name">Its name. User input may also give its id or an id prefix.</param>
/// <param name="Id">Set by the managers when they accept the spec; none before that.</param>
/// <param name="Target">The path in the container. A secret's may be relative to <c>/run/secrets</c>, a config's to
/// <c>/</c>. For a variable, <see cref="SecretVariable.Scheme"/> and its name.</param>
/// <param name="Mode">Permission bits.</param>
public sealed record SecretReference(SecretKind Kind, string Name, SecretId Id, string Target, int Uid, int Gid, int Mode)
{
    /// <summary>0444: readable by every user in the container.</summary>
    public const int DefaultMode = 0b100_100_100;

    public bool IsVariable => Target.StartsWith(SecretVariable.Scheme, StringComparison.Ordinal);

    /// <summary>The name of the environment variable. Empty for a file.</summary>
    public string Variable => IsVariable ? Target[SecretVariable.Scheme.Length..] : "";
}
