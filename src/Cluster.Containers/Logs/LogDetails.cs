namespace Cluster.Containers.Logs;

/// <summary>
/// Selects the container details that accompany each log line: the labels and variables named by the driver options
/// <c>labels</c> and <c>env</c>, if the container has them.
/// </summary>
internal static class LogDetails
{
    /// <summary>The details are sent with every line, so their length is limited.</summary>
    private const int MaxLength = 8192;

    /// <returns>Comma-separated, URL-escaped <c>key=value</c> pairs sorted by key, as in Docker's API.</returns>
    public static string Of(LogDriver? driver, Labels labels, IEnumerable<string> environment)
    {
        if (driver is null) return "";
        string text = string.Join(
            ',', Choose(driver, labels, environment).Select(static pair => $"{Uri.EscapeDataString(pair.Key)}={Uri.EscapeDataString(pair.Value)}"));
        return text.Length <= MaxLength ? text : throw new RuntimeException(
            $"the log options labels and env select more than {MaxLength} characters, which are sent with every line: name fewer",
            IsTemporary: false);
    }

    /// <summary>Ordered by key.</summary>
    public static SortedDictionary<string, string> Choose(LogDriver driver, Labels labels, IEnumerable<string> environment)
    {
        SortedDictionary<string, string> details = new(StringComparer.Ordinal);
        foreach (string name in Names(driver, "labels"))
            if (labels.Get(name) is { } value) details[name] = value;
        HashSet<string> variables = [.. Names(driver, "env")];
        foreach (string variable in environment)
            if (variable.Split('=', 2) is [var name, var value] && variables.Contains(name)) details[name] = value;
        return details;
    }

    private static string[] Names(LogDriver driver, string option) =>
        driver.Options.Get(option)?.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries) ?? [];
}
