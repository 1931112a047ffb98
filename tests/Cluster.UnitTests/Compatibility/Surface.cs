using System.Text;

namespace Cluster.UnitTests.Compatibility;

/// <summary>What people and their programs go by: headings, such as a command, each with its items, such as flags. An item has no space.</summary>
internal sealed class Surface
{
    private const int Columns = 140;

    private readonly SortedDictionary<string, SortedSet<string>> _headings = new(StringComparer.Ordinal);

    public void Add(string heading, params IEnumerable<string> items)
    {
        if (!_headings.TryGetValue(heading, out SortedSet<string>? known)) _headings.Add(heading, known = new(StringComparer.Ordinal));
        known.UnionWith(items.Select(static item => item.Replace(' ', '_')));
    }

    /// <summary>Items that are here and not in the other one, each with its heading.</summary>
    public IEnumerable<string> Except(Surface other) =>
        from heading in _headings
        from item in heading.Value
        where !other._headings.TryGetValue(heading.Key, out SortedSet<string>? items) || !items.Contains(item)
        select $"{heading.Key}: {item}";

    /// <summary>A heading stands at the beginning of a line, its items below it; lines with # are for people.</summary>
    public static Surface Parse(string text)
    {
        Surface surface = new();
        string heading = "";
        foreach (string line in text.Split('\n').Where(static line => line.Length > 0 && line[0] != '#'))
        {
            if (line[0] != ' ') surface.Add(heading = line);
            else surface.Add(heading, line.Split(' ', StringSplitOptions.RemoveEmptyEntries));
        }

        return surface;
    }

    public override string ToString()
    {
        StringBuilder text = new();
        foreach ((string heading, SortedSet<string> items) in _headings)
        {
            text.Append(heading).Append('\n');
            int column = 0;
            foreach (string item in items)
            {
                if (column == 0 || column + item.Length >= Columns)
                {
                    text.Append(column == 0 ? " " : "\n ");
                    column = 1;
                }

                text.Append(' ').Append(item);
                column += item.Length + 1;
            }

            if (items.Count > 0) text.Append('\n');
        }

        return text.ToString();
    }
}
