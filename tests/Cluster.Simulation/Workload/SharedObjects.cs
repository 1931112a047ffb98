using System.Collections.Immutable;
using Cluster.Control.Api;
using Cluster.Model;
using Cluster.Model.Addresses;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Simulation.World;
using Cluster.Store;

namespace Cluster.Simulation.Workload;

/// <summary>
/// What services share: networks, secrets and configs. People make some, let new services use them, and try to remove them at any
/// time; those of stacks they use too, but seldom, as a stack cannot go then. Each has a name of its own, so that a spec means
/// the same as long as it can be carried out.
/// </summary>
internal sealed class SharedObjects(SimulationWorld world, Random random)
{
    private const int MostNetworks = 4;
    private const int MostFiles = 4;
    private int _last;

    /// <summary>Something to do with them; null: not this time.</summary>
    public Operation? Draw(StoreSnapshot view)
    {
        NetworkRecord[] networks = [.. view.Networks.Where(static network => !network.IsIngress && IsByItself(network.Spec.Labels))];
        SecretRecord[] files = [.. view.Secrets.Where(static file => !file.IsReplaced && IsByItself(file.Labels))];
        return random.Next(30) switch
        {
            0 or 1 when networks.Length < MostNetworks => CreateNetwork(),
            2 or 3 when files.Length < MostFiles => CreateFile(),
            4 or 5 when networks.Length > 0 => RemoveNetwork(random.Pick(networks)),
            6 or 7 when files.Length > 0 => RemoveFile(random.Pick(files)),
            8 or 9 or 10 when files.Length > 0 => UpdateFile(random.Pick(files)),
            _ => null,
        };
    }

    /// <summary>The spec, with some of what there is and perhaps a port that every node answers on.</summary>
    public ServiceSpec Use(ServiceSpec spec, StoreSnapshot view)
    {
        ValueList<NetworkAttachment> networks = view.Networks.Where(network => !network.IsIngress && IsUsed(network.Spec.Labels))
            .Select(static network => new NetworkAttachment(network.Spec.Name, network.Id, [])).ToValueList();
        ValueList<SecretReference> files = view.Secrets.Where(file => !file.IsReplaced && IsUsed(file.Labels))
            .Select(static file => new SecretReference(file.Kind, file.Name, file.Id, file.Name, 0, 0, SecretReference.DefaultMode)).ToValueList();
        bool isPublished = random.OneIn(4);
        return spec with
        {
            Networks = networks,
            Container = spec.Container with { Secrets = files },
            EndpointMode = !isPublished && random.OneIn(4) ? EndpointMode.Dnsrr : EndpointMode.Vip,
            Ports = isPublished
                ? [.. spec.Ports, new PortSpec(PortProtocol.Tcp, 443, random.OneIn(3) ? 0 : 8082 + random.Next(4), PublishMode.Ingress)]
                : spec.Ports,
        };
    }

    private static bool IsByItself(Labels labels) => labels.Get(StackRecord.Label) is null;

    private bool IsUsed(Labels labels) => random.OneIn(IsByItself(labels) ? 3 : 12);

    /// <summary>Half of them are soon full, and some of those have a gateway and a range of their own.</summary>
    private Operation CreateNetwork()
    {
        NetworkSpec spec =
            new() { Name = $"net{++_last}", Subnet = random.OneIn(2) ? new Subnet(NetworkAddress.Parse($"172.20.{_last % 250}.0"), 29) : default };
        if (!spec.Subnet.IsNone && _last % 3 == 0) spec = spec with { Gateway = spec.Subnet.At(5), IpRange = new Subnet(spec.Subnet.At(4), 30) };
        return new Operation(
            NetworkCommands.CreateRequest.Operation,
            $"create network {spec.Name}",
            new RequestId(world.Ids.Next()),
            tx => WorkloadDriver.IdOf(NetworkCommands.Create(tx, spec, world.Ids), row => row.Id.Value),
            (view, id) => view.GetNetwork(new NetworkId(id))?.Spec == spec);
    }

    private Operation RemoveNetwork(NetworkRecord network) => new(
        NetworkCommands.RemoveRequest.Operation,
        $"remove network {network.Spec.Name}",
        new RequestId(world.Ids.Next()),
        tx => WorkloadDriver.IdOf(NetworkCommands.Remove(tx, network.Id), id => id.Value),
        (view, id) => view.GetNetwork(new NetworkId(id)) is null);

    private Operation CreateFile()
    {
        SecretSpec spec =
            new() { Kind = random.OneIn(2) ? SecretKind.Secret : SecretKind.Config, Name = $"file{++_last}", Content = [(byte)random.Next(256)] };
        return new Operation(
            SecretCommands.CreateRequest(spec.Kind).Operation,
            $"create {spec.Kind} {spec.Name}",
            new RequestId(world.Ids.Next()),
            tx => WorkloadDriver.IdOf(SecretCommands.Create(tx, spec, world.Ids), row => row.Id.Value),
            (view, id) => view.GetSecret(new SecretId(id)) is { } row && row.Name == spec.Name
                && row.Content.AsSpan().SequenceEqual(spec.Content.AsSpan()));
    }

    private Operation UpdateFile(SecretRecord file)
    {
        ImmutableArray<byte> content = [(byte)random.Next(256)];
        HotReload? refresh = random.OneIn(2) ? new HotReload("") : null;
        return new Operation(
            SecretCommands.UpdateRequest(file.Kind).Operation,
            $"update {file.Kind} {file.Name}{(refresh is null ? "" : " in running containers")}",
            new RequestId(world.Ids.Next()),
            tx => WorkloadDriver.IdOf(
                SecretCommands.Update(tx, file.Kind, file.Id, file.Meta.Version, file.Labels, content, refresh, world.Ids), row => row.Id.Value),
            (view, id) => view.GetSecret(new SecretId(id)) is { } row && row.Content.AsSpan().SequenceEqual(content.AsSpan()));
    }

    private Operation RemoveFile(SecretRecord file) => new(
        SecretCommands.RemoveRequest(file.Kind).Operation,
        $"remove {file.Kind} {file.Name}",
        new RequestId(world.Ids.Next()),
        tx => WorkloadDriver.IdOf(SecretCommands.Remove(tx, file.Kind, file.Id), id => id.Value),
        (view, id) => view.GetSecret(new SecretId(id)) is null);
}
