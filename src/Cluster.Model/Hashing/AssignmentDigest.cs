using System.Buffers.Binary;
using Cluster.Model.Routes;
using Cluster.Model.Routes.Middlewares;

namespace Cluster.Model.Hashing;

/// <summary>
/// Digests that let an agent and a manager check whether they hold the same assignments. Each item has a 128-bit digest
/// over its kind, its id and every field that the agent acts on. Managers compute them; agents only compare. A set's
/// digest is the sum of its items' digests, so it can be updated incrementally; 0 is the empty set.
/// </summary>
public static class AssignmentDigest
{
    /// <summary>
    /// Excludes the observed state, which changes with each status update from the agent. The template is covered by
    /// its id.
    /// </summary>
    public static UInt128 Of(TaskAssignment assignment)
    {
        using CanonicalHash hash = new("cluster.assignment.1");
        hash.Add(assignment.TaskId.Value);
        hash.Add(assignment.ServiceId.Value);
        hash.Add(assignment.ServiceName);
        hash.Add(assignment.ServiceLabels);
        hash.Add((long)assignment.Slot);
        hash.Add(assignment.NodeName);
        hash.Add(assignment.Template.Id.Value);
        hash.Add((long)assignment.DesiredState);
        hash.Add((long)assignment.HostPorts.Count);
        foreach (HostPort port in assignment.HostPorts)
        {
            hash.Add((long)port.Protocol);
            hash.Add((long)port.TargetPort);
            hash.Add((long)port.PublishedPort);
            foreach (Addresses.PortRestriction restriction in port.Restrictions) hash.Add(restriction.ToString());
        }

        if (!assignment.Addresses.IsEmpty) Add(hash, assignment.Addresses);
        if (!assignment.Generic.IsEmpty) hash.Add(assignment.Generic);
        if (assignment.RestartsIfUnhealthy) hash.Add("restarts if unhealthy");
        if (assignment.IsFirewalled) hash.Add("firewalled");
        if (assignment.UsedAttempts != 0) hash.Add($"used attempts {assignment.UsedAttempts}");
        if (assignment.Restart is { } restart)
        {
            hash.Add("restart");
            hash.Add((long)restart.Condition);
            hash.Add(restart.Delay.Ticks);
            hash.Add((long)restart.MaxAttempts);
            hash.Add(restart.Window.Ticks);
        }

        if (assignment.StopPeriods is { } periods)
        {
            hash.Add("stop periods");
            hash.AddOptional(periods.Grace?.Ticks);
            hash.AddOptional(periods.Drain?.Ticks);
        }

        foreach (Csi.CsiMount mount in assignment.CsiMounts)
        {
            hash.Add("cluster volume");
            hash.Add((long)mount.Mount);
            hash.Add(mount.VolumeId.Value);
            hash.Add(mount.Obstacle);
        }

        foreach (Volumes.ExpectedVolume volume in assignment.Volumes)
        {
            hash.Add("expected volume");
            hash.Add(volume.Name);
            hash.Add(volume.Identity.ToString());
            hash.Add(volume.PendingGeneration);
        }

        return Finish(hash);
    }

    /// <summary>A template's id is already the hash of its content.</summary>
    public static UInt128 Of(TaskTemplate template) => template.Id.Value;

    /// <summary>
    /// Excludes the content, so that nothing on a node's disk helps to guess it. New content has a new revision.
    /// </summary>
    public static UInt128 Of(SecretRecord file)
    {
        using CanonicalHash hash = new("cluster.file.1");
        hash.Add(file.Id.Value);
        hash.Add((long)file.Meta.CreatedVersion);
        hash.Add(file.Revision);
        return Finish(hash);
    }

    public static UInt128 Of(Volumes.VolumeAssignment volume)
    {
        using CanonicalHash hash = new("cluster.volume.1");
        hash.Add(volume.Id.Value);
        hash.Add(volume.Name);
        hash.Add(volume.Epoch);
        hash.Add((long)volume.Duty);
        hash.Add(volume.Every.Ticks);
        hash.Add(volume.Source.Value);
        hash.Add(volume.Snapshot.NameFor(volume.Id));
        hash.Add(volume.KeepAs);
        hash.Add(volume.MustExist);
        hash.Add(volume.IsLeased);
        hash.Add(volume.Images);
        if (!volume.Identity.IsNone) hash.Add(volume.Identity.ToString());
        if (volume.NextGeneration != 0) hash.Add(volume.NextGeneration);
        return Finish(hash);
    }

    public static UInt128 Of(NodeEndpoint node)
    {
        using CanonicalHash hash = new("cluster.node.1");
        hash.Add(node.Id.Value);
        hash.Add(node.Address.Value);
        hash.Add(node.SessionAddress.Value);
        foreach (TunnelKey key in node.TunnelKeys)
        {
            hash.Add(key.High);
            hash.Add(key.Low);
            hash.Add((long)key.Port);
        }

        if (node.Encryption != Encryption.EncryptionStage.Off) hash.Add((long)node.Encryption);
        if (node.IsDown) hash.Add("down");
        if (node.AnswersProbes) hash.Add("answers probes");
        if (node.HasFirewalls) hash.Add("has firewalls");
        foreach (Addresses.NetworkAddress address in node.Addresses) hash.Add(address.Value);
        return Finish(hash);
    }

    public static UInt128 Of(NetworkAssignment network)
    {
        using CanonicalHash hash = new("cluster.network.1");
        hash.Add(network.Id.Value);
        hash.Add(network.Name);
        hash.Add((long)network.Vni);
        hash.Add(network.Subnet.First.Value);
        hash.Add((long)network.Subnet.PrefixLength);
        hash.Add(network.Ipv6Subnet.First.Value);
        hash.Add((long)network.Ipv6Subnet.PrefixLength);
        hash.Add(network.IsIngress);
        hash.Add(network.IsEncrypted);
        hash.Add((long)network.Mtu);
        hash.Add(network.IsInternal);
        return Finish(hash);
    }

    public static UInt128 Of(ServiceEndpoint service)
    {
        using CanonicalHash hash = new("cluster.service.1");
        hash.Add(service.Id.Value);
        hash.Add(service.Name);
        Add(hash, service.Networks);
        Add(hash, service.Addresses);
        foreach (NetworkId network in service.PrivateNameOn) hash.Add($"private name on {network}");
        hash.Add((long)service.PublishedPorts.Count);
        foreach (PortSpec port in service.PublishedPorts)
        {
            hash.Add((long)port.Protocol);
            hash.Add((long)port.TargetPort);
            hash.Add((long)port.PublishedPort);
            hash.Add((long)port.Mode);
        }

        foreach (PortSpec port in service.PublishedPorts.Where(static port => port != port.ForContainer))
        {
            hash.Add("spreading");
            hash.Add((long)port.Protocol);
            hash.Add((long)port.PublishedPort);
            hash.Add(port.KeepsClients);
            hash.Add(port.IsLocalOnly);
            if (port.IsLoopbackOnly) hash.Add("loopback");
            if (port.Restriction is { } restriction) hash.Add(restriction.ToString());
        }

        return Finish(hash);
    }

    public static UInt128 Of(TaskEndpoint task)
    {
        using CanonicalHash hash = new("cluster.endpoint.1");
        hash.Add(task.Id.Value);
        hash.Add(task.ServiceId.Value);
        hash.Add((long)task.Slot);
        hash.Add(task.NodeId.Value);
        hash.Add(task.NodeAddress.Value);
        Add(hash, task.Addresses);
        hash.Add(task.TakesConnections);
        if (task.IsOpening) hash.Add(true); // older agents know nothing of it, and are to agree about all others
        if (task.Hostname.Length > 0) hash.Add(task.Hostname);
        if (task.IsOnlyRouted) hash.Add("only routed");
        if (task.CanaryShare > 0) hash.Add((long)task.CanaryShare);
        if (task.Absence != EndpointAbsence.None) hash.Add($"absence {(int)task.Absence}");
        if (task.Role != Members.MemberRole.None) hash.Add($"role {(int)task.Role}");
        return Finish(hash);
    }

    public static UInt128 Of(ServiceRoutes service)
    {
        using CanonicalHash hash = new("cluster.routes.1");
        hash.Add(service.Id.Value);
        hash.Add(service.Name);
        hash.Add(service.Wakes);
        foreach (RouteSpec route in service.Routes)
        {
            hash.Add(RouteSyntax.FormatWithoutSteps(route));
            hash.Add((long)route.Priority);
            hash.Add(route.IsClosed);
            if (route.MergesSlashes) hash.Add("merges slashes");
            foreach (RouteMiddleware middleware in route.Middlewares)
            {
                // The text does not show where one middleware ends.
                hash.Add((long)MiddlewareSyntax.Write([middleware]).Count);
                if (middleware is UpstreamMiddleware caller) hash.Add(caller.Upstream.Service);
            }
        }

        foreach (int port in service.UpstreamPorts) hash.Add((long)port);
        service.Proxy?.AddTo(hash);
        return Finish(hash);
    }

    /// <summary>Derives the id or digest of a <see cref="SiteFile"/> from that of its secret.</summary>
    public static UInt128 ForProxy(UInt128 ofSecret)
    {
        using CanonicalHash hash = new("cluster.site-file.1");
        hash.Add(ofSecret);
        return Finish(hash);
    }

    public static UInt128 Of(ContainerAttachment container)
    {
        using CanonicalHash hash = new("cluster.attachment.1");
        hash.Add(container.Id.Value);
        hash.Add(container.Name);
        Add(hash, container.Networks);
        hash.Add((UInt128)container.Request);
        Add(hash, container.Addresses);
        hash.Add(container.Obstacle);
        return Finish(hash);
    }

    private static void Add(CanonicalHash hash, ValueList<NetworkAttachment> networks)
    {
        hash.Add((long)networks.Count);
        foreach (NetworkAttachment network in networks)
        {
            hash.Add(network.Name);
            hash.Add(network.Id.Value);
            hash.Add(network.Aliases);
            if (!network.Address.IsNone) hash.Add(network.Address.Value);
        }
    }

    private static void Add(CanonicalHash hash, ValueList<AttachedAddress> addresses)
    {
        hash.Add((long)addresses.Count);
        foreach (AttachedAddress address in addresses)
        {
            hash.Add(address.NetworkId.Value);
            hash.Add(address.Address.Value);
        }
    }

    private static UInt128 Finish(CanonicalHash hash) => BinaryPrimitives.ReadUInt128BigEndian(hash.Finish());
}
