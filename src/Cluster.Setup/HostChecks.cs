using System.Net;
using System.Net.Sockets;
using Cluster.Api.V1;
using Cluster.Client.Ssh;

namespace Cluster.Setup;

/// <summary>The part of a setup that changes nothing. It adds what it finds to the problems.</summary>
internal sealed class HostChecks(CliContext context, SshHosts ssh, SetupOptions options, HostProblems problems)
{
    public const string Unchanged = "no host was changed";

    /// <summary>One host after the other, because ssh and sudo may prompt.</summary>
    /// <exception cref="CliException">A host is not fit.</exception>
    public async Task<IReadOnlyList<NewHost>> InspectAsync(CancellationToken ct)
    {
        List<NewHost> hosts = [];
        foreach (NodeSettings settings in options.Nodes)
        {
            await context.Error.WriteLineAsync($"{settings.Address}: checking");
            await problems.CheckAsync(async () => hosts.Add(await InspectAsync(settings, ct)));
        }

        await problems.ThrowIfAnyAsync(Unchanged);
        return hosts;
    }

    /// <param name="hosts">The given hosts.</param>
    /// <param name="managers">Other hosts that must reach them.</param>
    /// <param name="nodes">The nodes that the cluster has already.</param>
    /// <param name="ct">Cancels the operation.</param>
    public async Task ChooseAddressesAsync(
        IReadOnlyList<NewHost> hosts,
        IReadOnlyList<SshHost> managers,
        IReadOnlyList<Node> nodes,
        CancellationToken ct
    )
    {
        Dictionary<SshHost, HostFacts> all = hosts.ToDictionary(static host => host.Ssh, static host => host.Facts);
        foreach (SshHost manager in managers.Where(manager => !all.ContainsKey(manager)))
        {
            all[manager] = await HostFacts.ReadAsync(manager, Privilege.Login, ct);
        }

        // Without a shell on a manager, a joining daemon knows best: it takes the source address of its connection.
        if (nodes.Count > 0 && managers.Count == 0)
        {
            return;
        }

        IPAddress? first = nodes.Where(static node => node.Leader).Select(NetworkOf).FirstOrDefault();
        foreach (NewHost host in hosts.Where(static host => !host.IsMember))
        {
            if (host.Advertise.Length == 0)
            {
                await ChooseAddressAsync(host, all, first, ct);
            }

            first ??= AddressIn(host.Advertise);
        }
    }

    private static IPAddress? AddressIn(string text) =>
        IPEndPoint.TryParse(text, out IPEndPoint? end) ? end.Address : null;

    /// <summary>Returns the manager's address, or that of its overlay traffic if that has the other IP version.</summary>
    private static IPAddress? NetworkOf(Node manager)
    {
        IPAddress? session = AddressIn(manager.Status.Address);
        IPAddress? overlay = AddressIn(manager.Description?.DataPathAddress ?? "");
        return overlay is null || overlay.AddressFamily == session?.AddressFamily ? session : overlay;
    }

    private async Task ChooseAddressAsync(
        NewHost host,
        Dictionary<SshHost, HostFacts> all,
        IPAddress? manager,
        CancellationToken ct
    )
    {
        // The daemon advertises a specific listen address by itself.
        if (AddressIn(host.Settings.Listen) is { } listen && listen.GetAddressBytes().Any(static part => part != 0))
        {
            host.Advertise = host.Settings.Listen;
            return;
        }

        SshHost[] others = [.. all.Keys.Where(other => other != host.Ssh)];
        HostFacts[] theirFacts = [.. others.Select(other => all[other])];
        AddressFamily[] versions = AdvertiseChoice.Versions(host.Facts, theirFacts, manager);
        foreach (AddressFamily version in versions)
        {
            DeviceAddress[] candidates = AdvertiseChoice.Candidates(host.Facts, theirFacts, version);
            IPAddress[] reached = await AddressProbe.FindReachedAsync(host.Facts, candidates, others, ct);
            if (AdvertiseChoice.Choose(host.Facts, theirFacts, candidates, reached, manager) is { } chosen)
            {
                host.Advertise = chosen.ToString();
                return;
            }
        }

        IPAddress[] tried =
        [
            .. host
                .Facts.Addresses.Select(static own => own.Address)
                .Where(own => versions.Contains(own.AddressFamily)),
        ];
        if (tried.Length == 0 && manager is not null)
        {
            string version = manager.AddressFamily == AddressFamily.InterNetwork ? "IPv4" : "IPv6";
            problems.Add(
                $"{host}: it has no {version} address, and all nodes need the IP version of the first manager ({manager})"
            );
            return;
        }

        string addresses = string.Join<IPAddress>(", ", tried);
        string why = others.Length == 0 ? "cannot choose among" : "not all other hosts reach its sshd at any of";
        problems.Add(
            $"{host}: {why} its addresses ({addresses}): "
                + $"name one with --advertise-addr {host.Settings.Address.Host}=ADDRESS"
        );
    }

    private async Task<NewHost> InspectAsync(NodeSettings settings, CancellationToken ct)
    {
        SshHost remote = ssh.Get(settings.Address);
        NewHost host = new(remote, settings, await HostFacts.ReadAsync(remote, Privilege.Root, ct));
        host.Status = await FindStatusAsync(host, ct);
        if (host.Status is { State: LocalNodeState.Locked or LocalNodeState.Error } unusable)
        {
            throw new CliException(
                $"{host} is a node that is locked or broken: see 'cluster info' there {unusable.Error}"
            );
        }

        // A member keeps its version: only 'cluster upgrade' restarts nodes safely.
        if (host.IsMember)
        {
            return host;
        }

        problems.AddRange(host.Facts.FindObstacles().Select(obstacle => $"{host}: {obstacle}"));
        host.Package = SetupRules.ChoosePackage(host.ToString(), host.Facts, options.Packages);
        if (host.Package is { } package)
        {
            await package.VerifyAsync(ct);
        }

        return host;
    }

    private static async Task<GetNodeStatusResponse?> FindStatusAsync(NewHost host, CancellationToken ct)
    {
        try
        {
            return await host.Ssh.GetStatusAsync(ct);
        }
        catch (CliException) when (!host.Facts.HasNodeState)
        {
            return null;
        }
        catch (CliException e)
        {
            throw new CliException(
                $"{e.Message}, but /var/lib/cluster has the keys of a node, perhaps of another cluster: "
                    + "start clusterd there, and run 'cluster node leave --force' to remove them"
            );
        }
    }
}
