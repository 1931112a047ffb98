using Cluster.Model.Addresses;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Store;
using Cluster.Store.Replication;

namespace Cluster.Simulation.Invariants;

/// <summary>
/// Addresses and ports of all nodes belong to who has them in its row, from the change that gives them to the one that ends the need; and what
/// services share is there as long as somebody uses it. Looked up without the indexes by which the product decides.
/// </summary>
internal static class AllocationChecks
{
    public static void Check(ChangeBatch batch, StoreSnapshot state)
    {
        foreach (Change change in batch.Changes)
        {
            switch (change)
            {
                case { After: TaskRecord task }:
                    CheckTask(state, task);
                    break;
                case { After: ServiceRecord service }:
                    CheckService(state, service);
                    break;
                case { After: AddressClaim claim }:
                    CheckOwner(state, claim);
                    break;
                case { After: PublishedPort port }:
                    CheckOwner(state, port);
                    break;
                case { Before: NetworkRecord network, After: null }:
                    CheckUnused(state, $"network {network.Spec.Name}", template => template.Networks.Any(attachment => attachment.Id == network.Id));
                    break;
                case { Before: SecretRecord file, After: null }:
                    CheckUnused(state, $"{file.Kind} {file.Name}", template => template.Container.Secrets.Any(reference => reference.Id == file.Id));
                    break;
            }
        }
    }

    public static void CheckAll(StoreSnapshot state)
    {
        foreach (AddressClaim claim in state.AddressClaims) CheckOwner(state, claim);
        foreach (PublishedPort port in state.PublishedPorts) CheckOwner(state, port);
        foreach (ServiceRecord service in state.Services) CheckService(state, service);
    }

    private static void CheckTask(StoreSnapshot state, TaskRecord task)
    {
        if (task.Status.State is TaskState.New || task.Status.State.IsTerminal() || state.GetTemplate(task.Template) is not { } template) return;
        int wanted = template.Networks.Count + (template.Ports.Any(static port => port.Mode == PublishMode.Ingress) ? 1 : 0);

        // A member gets the addresses of its slot with its node.
        if (task.NodeId.IsNone && task.Addresses.All(static one => one.NetworkId == NetworkRecord.IngressId)) wanted -= template.Networks.Count;

        // The task of a routed service gets its ingress address a moment after the others.
        if (state.GetService(task.ServiceId) is { Spec.Routes.IsEmpty: false } && template.Ports.IsEmpty)
            wanted += Math.Min(1, task.Addresses.Count(static one => one.NetworkId == NetworkRecord.IngressId));
        BreachException.Require(
            task.Addresses.Count == wanted,
            Breach.AddressTwice,
            $"v{state.Version}: task {task.Id} has {task.Addresses.Count} addresses and needs {wanted}");
        CheckHeld(state, task.Addresses, task.Id.Value, $"task {task.Id}");
    }

    private static void CheckService(StoreSnapshot state, ServiceRecord service)
    {
        int wanted = service.Removing || service.Spec.EndpointMode == EndpointMode.Dnsrr ? 0 : service.Spec.Networks.Count;
        BreachException.Require(
            service.Addresses.Count == wanted || (service.Removing && service.Addresses.Count == service.Spec.Networks.Count),
            Breach.AddressTwice,
            $"v{state.Version}: service {service.Spec.Name} has {service.Addresses.Count} addresses and needs {wanted}");
        CheckHeld(state, service.Addresses, service.Id.Value, $"service {service.Spec.Name}");
        foreach (PortSpec port in service.PublishedPorts)
        {
            bool isHeld = state.GetPublishedPort(new(port.Protocol, port.PublishedPort))?.ServiceId == service.Id;
            BreachException.Require(
                isHeld,
                Breach.AddressTwice,
                $"v{state.Version}: port {port.PublishedPort} of all nodes is not {service.Spec.Name}'s, which publishes it");
        }
    }

    private static void CheckHeld(StoreSnapshot state, ValueList<AttachedAddress> addresses, UInt128 owner, string name)
    {
        foreach (AttachedAddress address in addresses)
        {
            bool isWithin = state.GetNetwork(address.NetworkId) is { } network && IsForUsers(network, address.Address);
            BreachException.Require(
                isWithin && state.GetAddressClaim(address)?.Owner == owner,
                Breach.AddressTwice,
                $"v{state.Version}: {address.Address} is not {name}'s, which uses it");
        }
    }

    private static bool IsForUsers(NetworkRecord network, NetworkAddress address) =>
        network.Subnet.Contains(address) && (network.Spec.IpRange.IsNone || network.Spec.IpRange.Contains(address))
        && address != (network.Spec.Gateway.IsNone ? network.Subnet.At(1) : network.Spec.Gateway)
        && address != network.Subnet.First && address != network.Subnet.Last
        && network.Spec.AuxiliaryAddresses.All(auxiliary => auxiliary.Address != address);

    private static void CheckOwner(StoreSnapshot state, AddressClaim claim)
    {
        bool isTasks = state.GetTask(new TaskId(claim.Owner)) is { } task && !task.Status.State.IsTerminal() && task.Addresses.Contains(claim.Key);
        bool isServices = state.GetService(new ServiceId(claim.Owner)) is { } service && service.Addresses.Contains(claim.Key);
        BreachException.Require(
            isTasks || isServices,
            Breach.AddressTwice,
            $"v{state.Version}: {claim.Key.Address} belongs to {new TaskId(claim.Owner)}, which has ended, is gone or does not use it");
    }

    private static void CheckOwner(StoreSnapshot state, PublishedPort port)
    {
        bool isWanted = state.GetService(port.ServiceId) is { } service
            && service.PublishedPorts.Any(published => published.Protocol == port.Key.Protocol && published.PublishedPort == port.Key.Port);
        BreachException.Require(
            isWanted,
            Breach.AddressTwice,
            $"v{state.Version}: port {port.Key.Port} of all nodes belongs to service {port.ServiceId}, which does not publish it");
    }

    private static void CheckUnused(StoreSnapshot state, string name, Func<TaskTemplate, bool> uses)
    {
        bool Uses(TemplateId id) => state.GetTemplate(id) is { } template && uses(template);
        BreachException.Require(
            state.Services.All(service => !Uses(service.Template)), Breach.UsedRemoved, $"v{state.Version} removes {name}, which a service uses");
        BreachException.Require(
            state.Tasks.All(task => (task.Status.State.IsTerminal() && task.DesiredState > TaskState.Running) || !Uses(task.Template)),
            Breach.UsedRemoved,
            $"v{state.Version} removes {name}, which a task uses");
    }
}
