namespace Cluster.Model.Routes.Middlewares;

/// <summary>Checks the values of an option. Each method returns the problem, or null.</summary>
internal static class OptionChecks
{
    public static string? Each(string option, ValueList<string> values, Func<string, bool> isValid, string allowed)
    {
        string? invalid = values.FirstOrDefault(value => RouteValidator.IsText(value) && !isValid(value));
        return invalid is null ? Texts(option, values) : $"{option}: '{invalid}' is not {allowed}";
    }

    public static string? Texts(string option, ValueList<string> values)
    {
        if (values.Count > RouteValidator.MaxItems)
        {
            return $"{option} can be given at most {RouteValidator.MaxItems} times";
        }

        return values.All(RouteValidator.IsText)
            ? null
            : $"{option} has at most {RouteValidator.MaxText} characters, all printable ASCII";
    }

    public static string? Names(string option, ValueList<string> values) =>
        Each(option, values, RouteValidator.IsName, "a name of letters, digits, '-', '_' and '.'");

    public static string? Subnets(string option, ValueList<string> values) =>
        Each(
            option,
            values,
            static text => RouteValidator.ParseSubnet(text) is not null,
            "an address or a subnet such as 10.0.0.0/8"
        );

    public static string? Patterns(string option, ValueList<string> values) =>
        Texts(option, values)
        ?? values.Select(value => Pattern(option, value)).FirstOrDefault(static problem => problem is not null);

    public static string? Range(string option, long value, long min, long max) =>
        value >= min && value <= max ? null : $"{option} is from {min} to {max}";

    private static string? Pattern(string option, string pattern)
    {
        try
        {
            RouteValidator.Compile(pattern);
            return null;
        }
        catch (ArgumentException e)
        {
            return $"{option} is not a regular expression: {e.Message}";
        }
    }
}
