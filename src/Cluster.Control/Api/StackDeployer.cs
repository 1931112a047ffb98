using Cluster.Control.Allocation;
using Cluster.Model.Parsing;

namespace Cluster.Control.Commands;

/// <summary>
/// One deployment: networks, secrets and configs first, since services are bound to them. A name that is in use outside of the stack is refused, as
/// the stack's removal would take it away from others. A refusal may leave writes behind, which the caller undoes.
/// </summary>
internal sealed class StackDeployer(WorkingTransaction transaction, StackSpec spec, IIdSource ids)
{
    private readonly List<StackChange> _changes = [];
    private readonly List<FileRecord> _replaced = [];
    private readonly List<NetworkId> _leaving = [];

    public IReadOnlyList<StackChange> Changes => _changes;

    public Refusal? Deploy(bool prune)
    {
        foreach (NetworkSpec network in spec.Networks)
            if (Deploy(network) is { } refusal) return refusal;
        foreach (FileSpec file in spec.Files)
            if (Deploy(file) is { } refusal) return refusal;
        if (((prune ? PruneServices() : null) ?? DeployServices()) is { } refused) return refused;
        if (prune) PruneShared();

        // Those of the file name the newest already: this is for services that are in no file, or not in this one any more.
        foreach (FileRecord file in _replaced) FileRevisions.Spread(transaction, file);
        return null;
    }

    /// <summary>One may need the port that another of them gives up: what is refused is tried again as long as that helps.</summary>
    private Refusal? DeployServices()
    {
        IReadOnlyList<ServiceSpec> open = spec.Services;
        while (open.Count > 0)
        {
            List<ServiceSpec> refused = [];
            Refusal? first = null;
            foreach (ServiceSpec service in open)
            {
                if (Deploy(service) is not { } refusal) continue;
                first ??= refusal with { Message = $"service {service.Name}: {refusal.Message}" };
                refused.Add(service);
            }

            if (refused.Count == open.Count) return first;
            open = refused;
        }

        return null;
    }

    private Refusal? Deploy(NetworkSpec network)
    {
        if (transaction.FindNetworkByName(network.Name) is not { } present)
        {
            Result<NetworkRecord> created = NetworkCommands.Create(transaction, network, ids);
            return created.Refusal ?? Note(StackAction.Created, StackMember.Network, network.Name);
        }

        if (!StackMembers.IsOf(spec.Name, present.Spec.Labels)) return NotOurs($"network {network.Name}");
        if (!network.Subnet.IsNone && network.Subnet != present.Subnet)
            return Refusal.FailedPrecondition(
                $"network {network.Name} has the subnet {present.Subnet}, which cannot change to {network.Subnet}: remove the stack first, "
                    + "or give the network another name");
        if (network.IsDualStack != present.Spec.IsDualStack || (!network.Ipv6Subnet.IsNone && network.Ipv6Subnet != present.Ipv6Subnet))
            return Refusal.FailedPrecondition(
                $"network {network.Name} {(present.Ipv6Subnet.IsNone ? "has no IPv6" : $"has the IPv6 subnet {present.Ipv6Subnet}")}, which cannot "
                    + "change: remove the stack first, or give the network another name");
        NetworkSpec next = present.Spec with { Labels = network.Labels, IsAttachable = network.IsAttachable };
        if (network != next with { Subnet = network.Subnet, Ipv6Subnet = network.Ipv6Subnet })
            return Refusal.FailedPrecondition(
                $"network {network.Name} is there with other settings, and only labels and attachable can change: remove the stack first, "
                    + "or give the network another name");
        if (next == present.Spec) return null;
        transaction.Put(present with { Spec = next });
        return Note(StackAction.Updated, StackMember.Network, network.Name);
    }

    private Refusal? Deploy(FileSpec file)
    {
        StackMember member = MemberOf(file.Kind);
        if (transaction.FindFileByName(file.Kind, file.Name) is not { } present)
        {
            Result<FileRecord> created = FileCommands.Create(transaction, file, ids);
            return created.Refusal ?? Note(StackAction.Created, member, file.Name);
        }

        string what = $"{FileReferenceSyntax.Name(file.Kind)} {file.Name}";
        if (!StackMembers.IsOf(spec.Name, present.Labels)) return NotOurs(what);
        if (file.IsTemplate != present.IsTemplate || !file.Content.AsSpan().SequenceEqual(present.Content.AsSpan()))
            _replaced.Add(FileRevisions.Replace(transaction, present, file, ids));
        else if (file.Labels.Equals(present.Labels)) return null;
        else transaction.Put(present with { Labels = file.Labels });
        return Note(StackAction.Updated, member, file.Name);
    }

    private Refusal? Deploy(ServiceSpec service)
    {
        if (transaction.FindServiceByName(service.Name) is not { } present)
        {
            Result<ServiceRecord> created = ServiceCommands.Create(transaction, service, ids);
            return created.Refusal ?? Note(StackAction.Created, StackMember.Service, service.Name);
        }

        if (!StackMembers.IsOf(spec.Name, present.Spec.Labels))
            return Refusal.AlreadyExists($"there is one already that is not of stack {spec.Name}: remove it, or give the stack another name");

        // Containers that were replaced by force are not replaced again because the file does not know of it.
        Result<ServiceRecord> updated = ServiceCommands.Update(
            transaction, present.Id, present.Meta.Version, service with { ForceUpdate = present.Spec.ForceUpdate });
        return !updated.IsOk || updated.Value == present ? updated.Refusal : Note(StackAction.Updated, StackMember.Service, service.Name);
    }

    /// <summary>The stack's networks that go when nothing is on them any more.</summary>
    public ValueList<NetworkId> Leaving(StackRecord stack) => stack.Leaving.Union(_leaving)
        .Where(id => transaction.GetNetwork(id) is { } network && spec.Networks.All(wanted => wanted.Name != network.Spec.Name)).ToValueList();

    /// <summary>
    /// Networks, secrets and configs that the spec does not have and no service needs. Tasks that still stop may have use for them.
    /// </summary>
    private void PruneShared()
    {
        ValueList<NetworkId> going = transaction.FindStackByName(spec.Name)?.Leaving ?? [];
        foreach (NetworkRecord network in StackMembers.NetworksOf(transaction, spec.Name).Where(network => !going.Contains(network.Id)))
        {
            if (spec.Networks.Any(wanted => wanted.Name == network.Spec.Name) || IsWanted(transaction.ServicesOfNetwork(network.Id))) continue;
            _leaving.Add(network.Id);
            Note(StackAction.Removed, StackMember.Network, network.Spec.Name);
        }

        foreach (FileRecord file in StackMembers.FilesOf(transaction, spec.Name))
        {
            bool isDeclared = spec.Files.Any(wanted => wanted.Kind == file.Kind && wanted.Name == file.Name);
            if (file.IsReplaced || isDeclared || IsWanted(transaction.ServicesOfFile(file.Id))) continue;
            transaction.Put(file with { IsReplaced = true });
            Note(StackAction.Removed, MemberOf(file.Kind), file.Name);
        }
    }

    private static bool IsWanted(IEnumerable<ServiceRecord> users) => users.Any(static service => !service.Removing);

    private static StackMember MemberOf(FileKind kind) => kind == FileKind.Secret ? StackMember.Secret : StackMember.Config;

    /// <summary>Who depends on one that goes finds it until it has ended itself, but its ports may be for another one at once.</summary>
    private Refusal? PruneServices()
    {
        HashSet<string> kept = spec.Services.Select(service => service.Name).ToHashSet(StringComparer.Ordinal);
        foreach (ServiceRecord service in StackMembers.ServicesOf(transaction, spec.Name))
        {
            if (service.Removing || kept.Contains(service.Spec.Name)) continue;
            if (ServiceCommands.Remove(transaction, service.Id, isWithOthers: true).Refusal is { } refusal) return refusal;
            transaction.Put(ServiceEndpoints.ReleasePorts(transaction, transaction.GetService(service.Id)!, new TransactionWriter(transaction)));
            Note(StackAction.Removed, StackMember.Service, service.Spec.Name);
        }

        return null;
    }

    private Refusal NotOurs(string what) => Refusal.AlreadyExists(
        $"{what} is there already and is not of stack {spec.Name}: declare it external to use it, or give the stack's own another name");

    /// <summary>Never a refusal, so that it can end an expression.</summary>
    private Refusal? Note(StackAction action, StackMember member, string name)
    {
        _changes.Add(new StackChange(action, member, name));
        return null;
    }
}
