namespace Cluster.Client.Connection;

/// <summary>Parses manager addresses from user input.</summary>
internal static class ManagerAddress
{
    private const string DefaultPort = "2377";

    /// <summary>Normalizes host, host:port, or IPv6 with or without brackets to host:port.</summary>
    public static string WithPort(string address)
    {
        bool isBareV6 = address.Count(c => c == ':') > 1 && !address.StartsWith('[');
        if (isBareV6)
            return $"[{address}]:{DefaultPort}";
        bool hasPort = address.LastIndexOf(':') > address.LastIndexOf(']');
        return hasPort ? address : $"{address}:{DefaultPort}";
    }
}
