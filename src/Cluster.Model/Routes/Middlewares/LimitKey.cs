namespace Cluster.Model.Routes.Middlewares;

/// <summary>Says which requests count toward the same limit.</summary>
public static class LimitKey
{
    public const string Client = "client";
    public const string Host = "host";

    /// <summary>Followed by the name of a header.</summary>
    public const string HeaderPrefix = "header:";

    /// <summary>Returns null if the key names no header.</summary>
    public static string? HeaderOf(string key) =>
        key.StartsWith(HeaderPrefix, StringComparison.Ordinal) ? key[HeaderPrefix.Length..] : null;

    internal static string? FindProblem(string option, string key) =>
        OptionChecks.Each(option, [key], IsValid, "client, host or header:NAME");

    private static bool IsValid(string key) => key is Client or Host || RouteValidator.IsName(HeaderOf(key) ?? "");
}
