using System.Globalization;
using System.Net;
using System.Net.Sockets;

namespace Cluster.Client.Ssh;

/// <summary><c>ssh://[USER@]HOST[:PORT]</c>. What it leaves out comes from the configuration of ssh.</summary>
/// <param name="User">The login, or null.</param>
/// <param name="Host">A name, an alias of the configuration, or an IP address without brackets.</param>
/// <param name="Port">The port, or null.</param>
internal sealed record SshAddress(string? User, string Host, int? Port)
{
    public const string Scheme = "ssh://";

    public const string Form = "ssh://[USER@]HOST[:PORT]";

    private string HostAndPort
    {
        get
        {
            string host = Host.Contains(':', StringComparison.Ordinal) ? $"[{Host}]" : Host;
            return Port is null ? host : string.Create(CultureInfo.InvariantCulture, $"{host}:{Port}");
        }
    }

    public static bool HasScheme(string text) => text.StartsWith(Scheme, StringComparison.Ordinal);

    /// <summary>Refuses an address that is given twice.</summary>
    public static SshAddress[] ParseAll(IEnumerable<string> texts)
    {
        SshAddress[] addresses = [.. texts.Select(Parse)];
        SshAddress? repeated = addresses.CountBy(static one => one).FirstOrDefault(static one => one.Value > 1).Key;
        return repeated is null ? addresses : throw new CliException($"{repeated} is given twice");
    }

    public static SshAddress Parse(string text)
    {
        if (!HasScheme(text))
        {
            throw Invalid(text, $"it does not begin with {Scheme}");
        }

        string rest = text[Scheme.Length..].TrimEnd('/');
        int at = rest.LastIndexOf('@');
        string? user = at < 0 ? null : rest[..at];
        if (user is not null && user.Contains(':', StringComparison.Ordinal))
        {
            // The text is not repeated, because it holds a password.
            throw new CliException($"an SSH address cannot contain a password: write {Form}");
        }

        if (user is not null && !IsWord(user, "._-@"))
        {
            throw Invalid(text, "a user has letters, digits, '.', '_', '@' and '-', and does not begin with '-'");
        }

        (string host, string? port) = SplitPort(text, rest[(at + 1)..]);
        return new SshAddress(user, host, port is null ? null : ParsePort(text, port));
    }

    /// <summary>Whether a flag means this host by the text: the address, with or without scheme, user and port.</summary>
    public bool IsNamedBy(string text) =>
        text == Host || text == HostAndPort || text == ToString() || Scheme + text == ToString();

    public override string ToString() => User is null ? Scheme + HostAndPort : $"{Scheme}{User}@{HostAndPort}";

    private static (string Host, string? Port) SplitPort(string text, string hostAndPort)
    {
        if (IsIpv6(hostAndPort))
        {
            return (hostAndPort, null);
        }

        int colon = hostAndPort.LastIndexOf(':');
        bool hasPort = colon > hostAndPort.LastIndexOf(']');
        string host = hasPort ? hostAndPort[..colon] : hostAndPort;
        string? port = hasPort ? hostAndPort[(colon + 1)..] : null;
        if (host is ['[', .. var inner, ']'] && IsIpv6(inner))
        {
            return (inner, port);
        }

        return IsWord(host, "._-")
            ? (host, port)
            : throw Invalid(text, "a host has letters, digits, '.', '_' and '-', and does not begin with '-'");
    }

    private static int ParsePort(string text, string port)
    {
        bool isNumber = int.TryParse(port, NumberStyles.None, CultureInfo.InvariantCulture, out int number);
        return isNumber && number is > 0 and <= ushort.MaxValue
            ? number
            : throw Invalid(text, "a port is a number from 1 to 65535");
    }

    private static bool IsIpv6(string text) =>
        IsWord(text, ":.%")
        && IPAddress.TryParse(text, out IPAddress? address)
        && address.AddressFamily == AddressFamily.InterNetworkV6;

    /// <summary>ssh would read a leading dash as an option, and a ProxyCommand passes the word to a shell.</summary>
    private static bool IsWord(string text, string punctuation) =>
        text is [not '-', ..]
        && text.All(c => char.IsAsciiLetterOrDigit(c) || punctuation.Contains(c, StringComparison.Ordinal));

    private static CliException Invalid(string text, string why) =>
        new($"'{text}' is not an SSH address ({why}): write {Form}");
}
