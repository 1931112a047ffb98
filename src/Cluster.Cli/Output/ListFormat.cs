using System.Text;

namespace Cluster.Cli.Output;

/// <summary>A column of a list: the placeholder's name and the table's header.</summary>
internal sealed record ListColumn(string Field, string Header);

/// <summary>
/// Prints a list as a <c>table</c> (the default), as <c>table TEMPLATE</c> with headers, as a <c>TEMPLATE</c> for each
/// row, as <c>json</c> (one object per line), or as ids only.
/// </summary>
internal sealed class ListFormat
{
    private const string TablePrefix = "table";

    private readonly string _defaultTemplate;
    private readonly IReadOnlyList<ListColumn> _columns;

    /// <param name="columns">All placeholders.</param>
    /// <param name="defaultTemplate">The table without <c>--format</c>, tab-separated.</param>
    public ListFormat(IReadOnlyList<ListColumn> columns, string defaultTemplate) => (_columns, _defaultTemplate) = (columns, defaultTemplate);

    /// <summary>The placeholder that <c>--quiet</c> prints.</summary>
    public string QuietField { get; init; } = "ID";

    public static bool IsTable(string? format) => string.IsNullOrEmpty(format) || format.StartsWith(TablePrefix, StringComparison.Ordinal);

    public async Task WriteAsync(TextWriter output, string? format, bool quiet, IEnumerable<JsonObject> rows)
    {
        if (quiet && string.IsNullOrEmpty(format)) format = "{{." + QuietField + "}}";
        StringBuilder text = new(); // a write for each line would wake the reader as often
        foreach (string line in format == "json" ? rows.Select(JsonText.Compact) : Render(format, rows)) text.Append(line).Append(output.NewLine);
        await output.WriteAsync(text.ToString());
    }

    private IEnumerable<string> Render(string? format, IEnumerable<JsonObject> rows)
    {
        bool isTable = IsTable(format);
        string text = isTable ? (format ?? "")[Math.Min(format?.Length ?? 0, TablePrefix.Length)..].Trim(' ') : format!;
        if (text.Length == 0) text = _defaultTemplate;
        FormatTemplate template =
            FormatTemplate.Parse(text.Replace("\\t", "\t", StringComparison.Ordinal).Replace("\\n", "\n", StringComparison.Ordinal));
        CheckFields(template);
        IEnumerable<string> lines = rows.Select(template.Render);
        return isTable ? TextTable.Align([template.Render(Headers()), .. lines]) : lines;
    }

    private void CheckFields(FormatTemplate template)
    {
        string? unknown = template.Fields.FirstOrDefault(field => _columns.All(column => column.Field != field));
        if (unknown is not null)
            throw new CliException($"--format: unknown field '{unknown}'; fields are {string.Join(", ", _columns.Select(c => c.Field))}");
    }

    private JsonObject Headers()
    {
        JsonObject headers = [];
        foreach (ListColumn column in _columns) headers[column.Field] = column.Header;
        return headers;
    }
}

/// <summary>Columns as Docker aligns them: at least 10 wide, 3 spaces between, the last one not padded.</summary>
internal static class TextTable
{
    private const int MinWidth = 10;
    private const int Padding = 3;

    /// <param name="lines">Cells separated by tabs.</param>
    public static IEnumerable<string> Align(IEnumerable<string> lines)
    {
        List<string[]> rows = [.. lines.Select(line => line.Split('\t'))];
        int columns = rows.Count == 0 ? 0 : rows.Max(row => row.Length);
        int[] widths = new int[columns];
        foreach (string[] row in rows)
            for (int i = 0; i < row.Length - 1; i++) widths[i] = Math.Max(widths[i], Math.Max(MinWidth, row[i].Length + Padding));
        return rows.Select(row => string.Concat(row.Select((cell, i) => i == row.Length - 1 ? cell : cell.PadRight(widths[i]))).TrimEnd());
    }
}
