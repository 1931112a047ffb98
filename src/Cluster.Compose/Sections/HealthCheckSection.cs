namespace Cluster.Compose.Sections;

/// <summary>Reads a service's <c>healthcheck</c>.</summary>
internal static class HealthCheckSection
{
    private const string None = "NONE";

    public static HealthCheck? Read(Field field)
    {
        if (!field.IsPresent) return null;
        FieldMap map = field.Map();
        bool isDisabled = map["disable"].Flag() ?? false;
        Field test = map["test"];
        HealthCheck check = new()
        {
            Test = Test(test),
            Interval = map["interval"].Duration(),
            Timeout = map["timeout"].Duration(),
            Retries = map["retries"].Number(),
            StartPeriod = map["start_period"].Duration(),
            StartInterval = map["start_interval"].Duration(),
        };
        map.Done();
        if (isDisabled) return new HealthCheck { Test = [None] };
        return check == new HealthCheck() ? null : check;
    }

    private static ValueList<string> Test(Field field)
    {
        if (!field.IsPresent) return [];
        if (!field.IsList) return field.Text() is { } line ? ["CMD-SHELL", line] : [];
        ValueList<string> words = field.Texts();
        if (words.IsEmpty) return [];
        bool isKnown = words[0] switch
        {
            None => words.Count == 1,
            "CMD" or "CMD-SHELL" => words.Count > 1,
            _ => false,
        };
        if (!isKnown) field.Error("a list begins with CMD and a program, with CMD-SHELL and one line for the shell, or is [NONE]");
        else if (words[0] == "CMD-SHELL" && words.Count > 2 && !words[1].Contains('$', StringComparison.Ordinal))
            field.Warn(
                $"as with Docker, the shell runs only '{words[1]}': write the command as one string, or begin with CMD");
        return words;
    }
}
