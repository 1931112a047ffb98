namespace Cluster.Compose.Sections;

/// <summary>
/// Reads a service's <c>logging</c>. Container output is kept on the node, whichever driver the file names.
/// </summary>
internal static class LoggingSection
{
    public static LogDriver? Read(Field field)
    {
        if (!field.IsPresent) return null;
        FieldMap map = field.Map();
        Field driver = map["driver"].UnlessEmpty(), options = map["options"];
        map.Done();
        string name = driver.Text() ?? LogDriver.JsonFile;
        if (LogDriver.OptionsOf(name) is { } known) return new LogDriver(name, Known(options, known));
        driver.Warn(
            $"logs are not sent there: they stay on the nodes, for cluster service logs; {LogDriver.Syslog} and {LogDriver.Journald} "
                + "forward them");
        return null;
    }

    private static Labels Known(Field options, IReadOnlyList<string> known)
    {
        Labels chosen = Labels.Empty;
        foreach ((string key, Field value) in options.Named())
        {
            if (known.Contains(key, StringComparer.Ordinal)) chosen = chosen.With(key, value.Text() ?? "");
            else value.Warn(
                known.Count == 0 ? "this has no effect: nothing is kept" : $"this has no effect: the options are {string.Join(", ", known)}");
        }

        return chosen;
    }
}
