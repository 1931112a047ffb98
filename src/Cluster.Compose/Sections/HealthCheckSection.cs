namespace Cluster.Compose.Sections;

/// <summary>Reads a service's <c>healthcheck</c>, <c>x-cluster-readiness</c> and <c>x-cluster-primary</c>.</summary>
internal static class HealthCheckSection
{
    private const string None = "NONE";

    public static HealthCheck? Read(Field field)
    {
        if (!field.IsPresent) return null;
        FieldMap map = field.Map();
        bool isDisabled = map["disable"].Flag() ?? false;
        HealthCheck check = new()
        {
            Test = OneTest(map["test"], map["x-cluster-http"], map["x-cluster-tcp"]),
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

    /// <summary>Reads a check that never stops its task.</summary>
    public static HealthCheck? ReadPassive(Field field)
    {
        if (!field.IsPresent) return null;
        FieldMap map = field.Map();
        HealthCheck check = new()
        {
            Test = OneTest(map["test"], map["http"], map["tcp"]),
            Interval = map["interval"].Duration(),
            Timeout = map["timeout"].Duration(),
            Retries = map["retries"].Number(),
        };
        map.Done();
        if (check.Test.IsEmpty) field.Error("needs one of the keys test, http and tcp");
        return check;
    }

    private static ValueList<string> OneTest(Field command, Field http, Field tcp)
    {
        if (Array.FindAll([command, http, tcp], static (Field one) => one.IsPresent) is [_, var second, ..])
            second.Error("a check is a command, an HTTP request or a TCP connection: give only one");
        if (http.IsPresent) return NetworkTest(NetworkCheck.Http, http);
        return tcp.IsPresent ? NetworkTest(NetworkCheck.Tcp, tcp) : Test(command);
    }

    private static ValueList<string> NetworkTest(string kind, Field target)
    {
        ValueList<string> test = [kind, target.Text() ?? ""];
        if (NetworkCheck.Parse(test).Error is { } error) target.Error(error.Message);
        return test;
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
