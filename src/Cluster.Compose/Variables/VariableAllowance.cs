using Cluster.Compose.Yaml;

namespace Cluster.Compose.Variables;

/// <summary>
/// Looks up variables, with a limit on the total size of their values, because a short file can reference a long value
/// many times.
/// </summary>
internal sealed class VariableAllowance(Func<string, string?> variables)
{
    private const int MaxCharacters = 16 << 20;

    private long _given;

    /// <exception cref="YamlFormatException">The limit is exceeded.</exception>
    public string? Find(string name)
    {
        string? value = variables(name);
        _given += value?.Length ?? 0;
        return _given <= MaxCharacters ? value : throw new YamlFormatException(
            new Position(1, 1), $"the values of variables exceed {MaxCharacters} characters, counting every use");
    }
}
