using Cluster.Model.Specs;

namespace Cluster.Cli.Settings;

/// <summary>Decides the type of a setting's flag, and how a file writes its value.</summary>
internal enum SettingKind
{
    Text,
    Number,
    Switch,
    List,
}

/// <summary>One setting: a flag of a command, and a key of the settings file. Only a list has other than one text as its value.</summary>
/// <typeparam name="T">The message that holds it.</typeparam>
/// <param name="Key">The flag's name without its dashes.</param>
/// <param name="Help">Null if the command declares the flag itself, because that reads files.</param>
/// <param name="Read">Returns the value in effect, always in the same spelling.</param>
/// <param name="Write">Throws a <see cref="CliException"/> for a value that it cannot read.</param>
internal sealed record Setting<T>(
    string Key,
    SettingKind Kind,
    string? Help,
    Func<T, ValueList<string>> Read,
    Action<T, ValueList<string>> Write
)
{
    /// <summary>If there are any, no other value is allowed.</summary>
    public string[] Choices { get; init; } = [];
}

/// <summary>A value that a user has given.</summary>
/// <param name="Source">Begins an error: the flag, or the file's line and key.</param>
internal sealed record SettingValue<T>(Setting<T> Setting, ValueList<string> Texts, string Source)
{
    public void WriteTo(T target)
    {
        try
        {
            Setting.Write(target, Texts);
        }
        catch (CliException e)
        {
            throw new CliException($"{Source}: {e.Message}");
        }
    }
}
