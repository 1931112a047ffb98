using Cluster.LabTests.Labs;
using Grpc.Core;

namespace Cluster.LabTests.Leftovers;

/// <summary>
/// Finds what is on hosts that no task and no part of the system owns, by the rules of <c>deploy/lab check</c>, which is for people and for hosts
/// that are machines. That starts some sixty processes for each host, this none: what the machine has one list of is read once for all hosts.
/// </summary>
internal static class LeftoversCheck
{
    private static readonly TimeSpan Limit = Eventually.Patience, AnswerLimit = TimeSpan.FromSeconds(20);

    /// <summary>Something may be on its way out while we look: what counts is what stays.</summary>
    public static async Task RunAsync(Lab lab, CancellationToken ct)
    {
        IReadOnlyList<string> hosts = lab.Hosts;
        await Eventually.HoldsAsync("hosts have only what their tasks and the system own", Limit, async token =>
        {
            try
            {
                ILookup<string, string> found = await FindAsync(lab, hosts, token);
                hosts = [.. found.Select(some => some.Key)];
                return hosts.Count == 0 ? null : string.Join('\n', found.SelectMany(some => some.Select(thing => $"{some.Key}: {thing}")));
            }
            catch (Exception e) when (e is RpcException or IOException && !token.IsCancellationRequested)
            {
                return $"a host cannot be looked at, or something went meanwhile: {e.Message}";
            }
        }, ct);
    }

    /// <summary>By host, "KIND NAME" of each thing.</summary>
    public static async Task<ILookup<string, string>> FindAsync(Lab lab, IReadOnlyList<string> hosts, CancellationToken ct)
    {
        // Tasks' containers, snapshots, leases, mounts, control groups, rules and directories carry their ids in their names.
        Dictionary<string, IReadOnlyList<string>> owned = new(StringComparer.Ordinal);
        foreach (string host in hosts)
        {
            using ManagerConnection daemon = lab.Connect(host);
            owned[host] = await daemon.ListOwnedAsync(AnswerLimit, ct);
        }

        ProcessSearch processes = new();
        FileSearch files = new();
        List<(string Host, string Thing)> found = [];
        foreach (LabHost host in hosts.Select(lab.HostOf))
        {
            IEnumerable<string> things =
            [
                .. await ContainerdSearch.FindAsync(host, ct), .. processes.Find(host), .. files.Find(host),
                .. await NetworkSearch.FindAsync(host, ct),
                .. SocketSearch.Find(host, host.DaemonId),
            ];
            found.AddRange(things.Where(thing => !owned[host.Name].Any(task => thing.Contains(task, StringComparison.Ordinal)))
                .Order(StringComparer.Ordinal).Select(thing => (host.Name, thing)));
        }

        return found.ToLookup(some => some.Host, some => some.Thing);
    }
}
