using Cluster.Model.Specs;

namespace Cluster.Cli.Settings;

/// <summary>The flags of a table of settings.</summary>
internal sealed class SettingFlags<T>
{
    private readonly (Setting<T> Setting, Option Flag)[] _flags;

    public SettingFlags(Command command, SettingTable<T> table)
    {
        _flags =
        [
            .. table
                .Settings.Where(static setting => setting.Help is not null)
                .Select(static setting => (setting, FlagOf(setting))),
        ];
        foreach (Option flag in All)
        {
            command.Add(flag);
        }
    }

    public IEnumerable<Option> All => _flags.Select(static one => one.Flag);

    /// <summary>Returns the flags that were given.</summary>
    public IReadOnlyList<Option> GivenIn(ParseResult flags) => [.. All.Where(flag => IsGiven(flag, flags))];

    /// <summary>Returns the value of a switch, or null if it is not given.</summary>
    public bool? FindSwitch(string key, ParseResult flags)
    {
        Option<bool> flag = (Option<bool>)_flags.Single(one => one.Setting.Key == key).Flag;
        return IsGiven(flag, flags) ? flags.GetValue(flag) : null;
    }

    /// <summary>Settings whose flags are not given stay unchanged.</summary>
    public void ApplyTo(T target, ParseResult flags)
    {
        foreach ((Setting<T> setting, Option flag) in _flags.Where(one => IsGiven(one.Flag, flags)))
        {
            new SettingValue<T>(setting, TextsOf(flag, flags), flag.Name).WriteTo(target);
        }
    }

    private static bool IsGiven(Option flag, ParseResult flags) => flags.GetResult(flag) is { Implicit: false };

    private static Option FlagOf(Setting<T> setting)
    {
        string name = $"--{setting.Key}";
        Option flag = setting.Kind switch
        {
            SettingKind.Number => new Option<int?>(name),
            SettingKind.Switch => new Option<bool>(name) { Arity = ArgumentArity.ZeroOrOne },
            SettingKind.List => new Option<string[]>(name) { Arity = ArgumentArity.OneOrMore },
            _ when setting.Choices.Length > 0 => new Option<string>(name).AcceptOnlyFromAmong(setting.Choices),
            _ => new Option<string>(name),
        };
        flag.Description = setting.Help;
        return flag;
    }

    private static ValueList<string> TextsOf(Option flag, ParseResult flags) =>
        flag switch
        {
            Option<int?> number => [SettingText.Of(flags.GetValue(number).GetValueOrDefault())],
            Option<bool> isOn => [SettingText.Of(flags.GetValue(isOn))],
            Option<string[]> list => [.. flags.GetValue(list) ?? []],
            _ => [flags.GetValue((Option<string>)flag) ?? ""],
        };
}
