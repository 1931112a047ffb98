using Cluster.Model.Parsing;

namespace Cluster.Model.Validation;

/// <summary>
/// Validates a container's secrets and configs: each needs its own target path. The command that accepts the spec
/// checks whether they exist.
/// </summary>
internal static class SecretReferenceValidator
{
    private const string SecretDirectory = "/run/secrets/";
    private const int HighestMode = 0xFFF;

    public static ClusterError? Validate(ValueList<SecretReference> files, ValueList<Mount> mounts, ValueList<string> env)
    {
        if (files.Count > SpecLimits.MaxItems)
            return ClusterError.Invalid($"{files.Count} secrets and configs are too many (at most {SpecLimits.MaxItems})");
        HashSet<string> places = new(mounts.Select(mount => mount.Target.TrimEnd('/')), StringComparer.Ordinal);
        HashSet<string> variables = new(env.Select(static entry => entry.Split('=', 2)[0]), StringComparer.Ordinal);
        foreach (SecretReference file in files)
        {
            if (!Enum.IsDefined(file.Kind)) return ClusterError.Invalid($"file '{file.Name}' is neither a secret nor a config");
            string what = $"{SecretReferenceSyntax.Name(file.Kind)} '{file.Name}'";
            if (!TextRules.IsObjectName(file.Name)) return ClusterError.Invalid($"{what} is not a name: {TextRules.ObjectNameForm}");
            if (file.IsVariable)
            {
                if (VariableProblem(file, variables) is { } problem) return ClusterError.Invalid($"{what}: {problem}");
                continue;
            }

            if (!IsFile(file.Target)) return ClusterError.Invalid($"{what}: target '{file.Target}' is not the path of a file without '.' and '..'");
            if (!places.Add(PlaceOf(file)))
                return ClusterError.Invalid($"{what}: {PlaceOf(file)} is already in use: give it another target");
            if (file.Uid < 0 || file.Gid < 0) return ClusterError.Invalid($"{what}: uid {file.Uid} and gid {file.Gid} must not be negative");
            if (file.Mode is < 0 or > HighestMode) return ClusterError.Invalid($"{what}: mode is not an octal mode up to 7777");
        }

        return null;
    }

    /// <param name="secret">A reference with a variable as its target.</param>
    /// <param name="taken">The names of the other variables. This one is added.</param>
    private static string? VariableProblem(SecretReference secret, HashSet<string> taken)
    {
        if (secret.Kind != SecretKind.Secret) return "only a secret can be an environment variable";
        if (SecretVariable.CheckName(secret.Variable) is { } problem) return problem;
        return taken.Add(secret.Variable) ? null : $"the variable {secret.Variable} is already set: remove one of the two";
    }

    private static string PlaceOf(SecretReference file) =>
        file.Target[0] == '/' ? file.Target : (file.Kind == SecretKind.Secret ? SecretDirectory : "/") + file.Target;

    private static bool IsFile(string path) =>
        path.Length is > 0 and <= 4096 && path[^1] != '/' && !TextRules.HasControlCharacter(path)
            && path.Split('/').Skip(path[0] == '/' ? 1 : 0).All(part => part is not ("" or "." or ".."));
}
