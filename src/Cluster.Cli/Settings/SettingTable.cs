using System.Globalization;
using Cluster.Model.Specs;

namespace Cluster.Cli.Settings;

/// <summary>The settings of one message, in the order in which they are written: a setting precedes those that it implies.</summary>
internal sealed record SettingTable<T>
{
    public IReadOnlyList<Setting<T>> Settings { get; init; } = [];

    public SettingTable<T> Text(string key, string? help, Func<T, string> read, Action<T, string> write) =>
        With(Single(key, SettingKind.Text, help, read, write));

    public SettingTable<T> Duration(string key, string help, Func<T, TimeSpan> read, Action<T, TimeSpan> write) =>
        Text(key, help, from => SettingText.Of(read(from)), (to, text) => write(to, GoDuration.Parse(text).OrFail()));

    /// <param name="read">Returns an index into the choices.</param>
    public SettingTable<T> Choice(string key, string help, string[] choices, Func<T, int> read, Action<T, int> write)
    {
        Setting<T> setting = Single(
            key,
            SettingKind.Text,
            help,
            from =>
                choices.ElementAtOrDefault(read(from))
                ?? throw new CliException($"{key} has a value that only a newer 'cluster' knows"),
            (to, text) => write(to, IndexOf(text, choices))
        );
        return With(setting with { Choices = choices });
    }

    public SettingTable<T> Number(string key, string help, Func<T, int> read, Action<T, int> write) =>
        With(
            Single(
                key,
                SettingKind.Number,
                help,
                from => SettingText.Of(read(from)),
                (to, text) => write(to, ParseNumber(text))
            )
        );

    public SettingTable<T> Switch(string key, string? help, Func<T, bool> read, Action<T, bool> write) =>
        With(
            Single(
                key,
                SettingKind.Switch,
                help,
                from => SettingText.Of(read(from)),
                (to, text) => write(to, ParseSwitch(text))
            )
        );

    public SettingTable<T> List(
        string key,
        string? help,
        Func<T, IEnumerable<string>> read,
        Action<T, ValueList<string>> write
    ) => With(new(key, SettingKind.List, help, from => [.. read(from)], write));

    private static Setting<T> Single(
        string key,
        SettingKind kind,
        string? help,
        Func<T, string> read,
        Action<T, string> write
    ) => new(key, kind, help, from => [read(from)], (to, texts) => write(to, texts[0]));

    private static int IndexOf(string text, string[] choices) =>
        Array.IndexOf(choices, text) is >= 0 and int index
            ? index
            : throw new CliException($"unknown value '{text}': use {string.Join(", ", choices)}");

    private static int ParseNumber(string text) =>
        int.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out int number)
            ? number
            : throw new CliException($"'{text}' is not a whole number");

    private static bool ParseSwitch(string text) =>
        bool.TryParse(text, out bool isOn)
            ? isOn
            : throw new CliException($"unknown value '{text}': use true or false");

    private SettingTable<T> With(Setting<T> setting) => new() { Settings = [.. Settings, setting] };
}
