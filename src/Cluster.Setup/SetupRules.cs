using Cluster.Api.V1;
using Cluster.Model.Addresses;
using Cluster.Model.Validation;

namespace Cluster.Setup;

/// <summary>Decides what a setup may do with its hosts.</summary>
internal static class SetupRules
{
    /// <summary>The fewest managers that tolerate the loss of one.</summary>
    private const int UsualManagers = 3;

    public static int CountManagers(int hosts, int? wanted)
    {
        if (wanted is null)
        {
            return hosts >= UsualManagers ? UsualManagers : 1;
        }

        return wanted >= 1 && wanted <= hosts
            ? wanted.Value
            : throw new CliException($"--managers {wanted}: give a number from 1 to {hosts}, the number of hosts");
    }

    public static int DataPathPortOf(ClusterSpec spec) =>
        spec.Overlays is { DataPathPort: > 0 } overlays ? overlays.DataPathPort : ClusterPorts.Tunnel;

    /// <summary>Returns the package that a host outside any cluster is to run, or null if it keeps what it has.</summary>
    /// <exception cref="CliException">The host cannot get a daemon.</exception>
    public static PackageFile? ChoosePackage(string host, HostFacts facts, PackageSet? packages)
    {
        if (facts.IsFromArchive || (packages is null && facts.PackageVersion.Length > 0))
        {
            return null;
        }

        if (!facts.HasApt)
        {
            throw new CliException($"{host} has no apt: install Cluster there from the archive first");
        }

        if (packages is null)
        {
            throw new CliException($"{host} needs the package {PackageFile.NameForm}: name it with --package");
        }

        if (packages.Version.IsOlderThan(facts.PackageVersion))
        {
            throw new CliException($"{host} has {facts.PackageVersion}, which is newer than {packages.Version}");
        }

        return packages.For(facts.Architecture)
            ?? throw new CliException($"{host}: {packages.DescribeMissing(facts.Architecture)}");
    }

    /// <param name="hosts">The given hosts.</param>
    /// <param name="nodes">The nodes that the cluster has already.</param>
    public static IEnumerable<string> FindConflicts(IReadOnlyList<NewHost> hosts, IReadOnlyList<Node> nodes)
    {
        List<NewHost> machines = [];
        foreach (IGrouping<string, NewHost> machine in hosts.GroupBy(static host => host.Facts.BootId))
        {
            machines.Add(machine.First());
            if (machine.Count() > 1)
            {
                yield return $"{string.Join(" and ", machine)} are the same machine";
            }
        }

        NewHost[] joining = [.. machines.Where(static host => !host.IsMember)];
        foreach (NewHost host in joining)
        {
            string advice = $"choose another with --name {host.Settings.Address.Host}=NAME";
            NewHost first = joining.First(other => IsSameName(other.Name, host.Name));
            Node? holder = nodes.FirstOrDefault(node => !node.Status.Left && IsSameName(node.Spec.Name, host.Name));
            if (!NodeSpecValidator.IsName(host.Name))
            {
                yield return $"{host}: '{host.Name}' is not allowed as a node name: {advice}";
            }
            else if (first != host)
            {
                yield return $"{first} and {host} have the same name, {host.Name}: {advice}";
            }
            else if (holder?.Status.State == NodeState.Ready)
            {
                yield return $"{host}: the cluster has a node {host.Name} already: {advice}";
            }
            else if (holder is not null && host.Facts is { PackageVersion.Length: 0, IsFromArchive: false })
            {
                // With Cluster installed, the entry may be the host's own, of an interrupted join.
                string demote = holder.Spec.Role == NodeRole.Manager ? "demote it and " : "";
                yield return $"{host}: the cluster has a node {host.Name} that is down: if this machine replaces it, "
                    + $"{demote}remove it with 'cluster node rm --force {host.Name}'; otherwise {advice}";
            }
        }
    }

    /// <summary>
    /// Whether the cluster consists only of the given hosts, as one does that an interrupted setup has left. A host whose
    /// join was interrupted has a record, but does not know its id.
    /// </summary>
    public static bool HasOnly(IReadOnlyList<NewHost> hosts, IReadOnlyList<Node> nodes) =>
        nodes.All(node => hosts.Any(host => host.Status?.NodeId == node.Id || IsSameName(host.Name, node.Spec.Name)));

    private static bool IsSameName(string a, string b) => string.Equals(a, b, StringComparison.OrdinalIgnoreCase);
}
