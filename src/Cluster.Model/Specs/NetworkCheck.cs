using System.Globalization;

namespace Cluster.Model.Specs;

/// <summary>
/// A check that the agent makes itself, so that the image needs no shell. As a <see cref="HealthCheck.Test"/> it is
/// <c>HTTP</c> with <c>[PORT][/PATH]</c>, or <c>TCP</c> with a port.
/// </summary>
/// <param name="Path">The path and query to request. Null if the check only connects.</param>
public sealed record NetworkCheck(int Port, string? Path)
{
    public const string Http = "HTTP";
    public const string Tcp = "TCP";

    private const int DefaultHttpPort = 80;

    public static bool IsOne(HealthCheck? check) => check?.Test is [Http or Tcp, ..];

    public static Result<NetworkCheck> Parse(ValueList<string> test) =>
        test switch
        {
            [Tcp, var port] when ParsePort(port) is { } number => new NetworkCheck(number, null),
            [Http, var target] when ParseHttp(target) is { } check => check,
            [Tcp, ..] => Invalid(test, "a port from 1 to 65535"),
            _ => Invalid(test, "[PORT][/PATH] without a host or spaces, such as 8080/ready"),
        };

    private static ClusterError Invalid(ValueList<string> test, string allowed) =>
        ClusterError.Invalid($"{test[0]} check '{string.Join(' ', test.Skip(1))}' is not allowed: use {allowed}");

    private static NetworkCheck? ParseHttp(string target)
    {
        if (target.Length == 0 || target.Any(static one => char.IsWhiteSpace(one) || char.IsControl(one)))
        {
            return null;
        }

        string[] parts = target.Split('/', 2);
        int? port = parts[0].Length == 0 ? DefaultHttpPort : ParsePort(parts[0]);
        return port is { } number ? new(number, $"/{parts.ElementAtOrDefault(1)}") : null;
    }

    private static int? ParsePort(string text) =>
        ushort.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out ushort port) && port > 0
            ? port
            : null;
}
