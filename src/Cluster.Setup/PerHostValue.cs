using Cluster.Client.Ssh;

namespace Cluster.Setup;

/// <summary>Reads a flag that has one value for all hosts, values for single hosts, or both: <c>eth1,b=192.0.2.7</c>.</summary>
internal static class PerHostValue
{
    public const string Help = "; with SSH addresses, also HOST=VALUE,HOST=VALUE";

    /// <summary>Returns a value for every host. It is empty if the flag has none.</summary>
    public static Dictionary<SshAddress, string> Parse(string flag, string? text, IReadOnlyList<SshAddress> hosts)
    {
        Dictionary<SshAddress, string> values = [];
        string? common = null;
        foreach (string part in text?.Split(',', StringSplitOptions.TrimEntries) ?? [])
        {
            if (part.Split('=', 2) is not [var name, var value])
            {
                common = common is null
                    ? part
                    : throw new CliException($"{flag}: '{text}' has two values for all hosts: write HOST=VALUE");
                continue;
            }

            if (!values.TryAdd(Find(flag, name, hosts), value))
            {
                throw new CliException($"{flag}: {name} has two values");
            }
        }

        return hosts.ToDictionary(static host => host, host => values.GetValueOrDefault(host, common ?? ""));
    }

    private static SshAddress Find(string flag, string name, IReadOnlyList<SshAddress> hosts) =>
        hosts.Where(host => host.IsNamedBy(name)).ToArray() switch
        {
            [var only] => only,
            [] => throw new CliException($"{flag}: '{name}' is none of the hosts {string.Join(", ", hosts)}"),
            _ => throw new CliException($"{flag}: '{name}' fits several hosts: add the port, as in HOST:PORT=VALUE"),
        };
}
