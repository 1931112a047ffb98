using System.Text.RegularExpressions;

namespace Cluster.Build.Dockerfiles;

/// <summary>The value of <c>--chmod</c>: octal, or symbolic as chmod(1) reads it, such as <c>u=rwX,go=rX</c>.</summary>
internal sealed partial record ModeChange(string Text)
{
    private const int User = 0b100_111_000_000, Group = 0b010_000_111_000, Others = 0b001_000_000_111;
    private const int Execute = 0b001_001_001;

    /// <summary>Returns null if the text is no mode.</summary>
    public static ModeChange? Parse(string text) =>
        ParseOctal(text) is not null || text.Split(',').All(Clause().IsMatch) ? new ModeChange(text) : null;

    public static UnixFileMode? ParseOctal(string text) =>
        Octal().IsMatch(text) ? (UnixFileMode)Convert.ToInt32(text, 8) : null;

    public UnixFileMode Apply(UnixFileMode present, bool isDirectory)
    {
        if (ParseOctal(Text) is { } absolute) return absolute;
        int mode = (int)present;
        foreach (Match clause in Text.Split(',').Select(static text => Clause().Match(text)))
        {
            int affected = 0;
            foreach (char who in clause.Groups["who"].Value is { Length: > 0 } given ? given : "a")
                affected |= who switch { 'u' => User, 'g' => Group, 'o' => Others, _ => User | Group | Others };
            foreach (string action in clause.Groups["action"].Captures.Select(static capture => capture.Value))
            {
                int bits = 0;
                foreach (char right in action[1..]) bits |= BitsOf(right, mode, isDirectory) & affected;
                mode = action[0] switch { '+' => mode | bits, '-' => mode & ~bits, _ => (mode & ~affected) | bits };
            }
        }

        return (UnixFileMode)mode;
    }

    private static int BitsOf(char right, int mode, bool isDirectory) => right switch
    {
        'r' => Execute << 2,
        'w' => Execute << 1,
        'x' => Execute,
        'X' => isDirectory || (mode & Execute) != 0 ? Execute : 0,
        's' => (int)(UnixFileMode.SetUser | UnixFileMode.SetGroup),
        't' => (int)UnixFileMode.StickyBit,
        'u' => ((mode >> 6) & 7) * Execute,
        'g' => ((mode >> 3) & 7) * Execute,
        _ => (mode & 7) * Execute,
    };

    [GeneratedRegex(@"^0?[0-7]{1,4}\z")]
    private static partial Regex Octal();

    [GeneratedRegex(@"^(?<who>[ugoa]*)(?<action>[-+=]([ugo]|[rwxXst]*))+\z")]
    private static partial Regex Clause();
}
