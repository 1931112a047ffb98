using Cluster.Control.Allocator;
using Cluster.Control.Orchestrator;
using Cluster.Control.Routes;
using Cluster.Model.Csi;
using Cluster.Model.Parsing;

namespace Cluster.Control.Api;

/// <summary>
/// Performs one stack deployment. Networks, secrets and configs come first, since services are bound to them. A name in
/// use outside the stack is rejected, because removing the stack would take the object from its other users. An error
/// may leave partial writes, which the caller rolls back.
/// </summary>
/// <param name="declared">What earlier deployments have declared.</param>
internal sealed class StackDeployer(WorkingTransaction transaction, StackSpec spec, DeclaredObjects declared, IIdSource ids)
{
    private readonly List<StackChange> _changes = [];
    private readonly List<SecretRecord> _replaced = [];
    private readonly List<NetworkId> _leaving = [];
    private readonly List<ServiceRecord> _pruned = [];
    private readonly List<ServiceId> _prunedLater = [];

    /// <summary>Whether the spec is that of a release that worked. Its migrations ran then, and often fail on a newer schema.</summary>
    public bool SkipsMigrations { get; init; }

    /// <summary>Whether pruned services must not keep running until a migration has succeeded.</summary>
    public bool PrunesAtOnce { get; init; }

    public IReadOnlyList<StackChange> Changes => _changes;

    /// <summary>See <see cref="DeferredPruning"/>.</summary>
    public bool PrunesLater => _prunedLater.Count > 0;

    public ClusterError? Deploy(bool prune)
    {
        foreach (NetworkSpec network in spec.Networks)
            if (Deploy(network) is { } error) return error;
        foreach (SecretSpec file in spec.Secrets)
            if (Deploy(file) is { } error) return error;
        foreach (CsiVolumeSpec volume in spec.CsiVolumes)
            if (Deploy(volume) is { } error) return error;
        if (((prune ? PruneServices() : null) ?? DeployServices()) is { } refused) return refused;
        if (TraefikChecks.Pruning(transaction, spec, _pruned) is { } exposed) return exposed;
        if (prune) PruneShared();

        // Services in the Compose file already refer to the newest revision. This updates services that are in no
        // Compose file, or no longer in this one.
        foreach (SecretRecord file in _replaced)
        {
            if (SecretVariableChecks.CheckUpdate(transaction, file.ToSpec(), isHotReload: false) is { } unfit) return unfit;
            SecretRevisions.Spread(transaction, file);
        }

        if (SkipsMigrations && transaction.Cluster is { FeatureLevel: >= FeatureLevels.Third }) SkipMigrations();

        // Whoever waits for this deployment must not see the failure of a migration that now runs again.
        foreach (ServiceRecord service in StackMembers.ServicesOf(transaction, spec.Name).Where(static one => one.Gate?.HasFailed == true).ToArray())
            if (DependencyGates.Follow(transaction, service) is var next && next != service) transaction.Put(next);

        // Only now is it known whether a migration runs.
        if (!PrunesLater || DeferredPruning.AwaitsMigration(transaction, spec)) return null;
        foreach (ServiceId id in _prunedLater)
            if (Prune(id) is { } error) return error;
        _prunedLater.Clear();
        return null;
    }

    private void SkipMigrations()
    {
        foreach (ServiceSpec service in spec.Services.Where(service => Migrations.IsOne(spec, service)))
        {
            if (transaction.FindServiceByName(service.Name) is not { } migration || Migrations.HasCompleted(transaction, migration)) continue;
            transaction.Put(Migrations.Skip(transaction, migration));
            if (!_changes.Exists(change => change.Member == StackMember.Service && change.Name == service.Name))
                Note(StackAction.Updated, StackMember.Service, service.Name);
        }
    }

    /// <summary>
    /// One service may need a port that another releases, so failed services are retried as long as that makes
    /// progress.
    /// </summary>
    private ClusterError? DeployServices()
    {
        IReadOnlyList<ServiceSpec> open = [.. spec.Services.Select(ReserveFixedAddresses)];
        while (open.Count > 0)
        {
            List<ServiceSpec> refused = [];
            ClusterError? first = null;
            foreach (ServiceSpec service in open)
            {
                if (Deploy(service) is not { } error) continue;
                first ??= Naming(service.Name, error);
                refused.Add(service);
            }

            if (refused.Count == open.Count) return first;
            open = refused;
        }

        return null;
    }

    /// <summary>This precedes all services, whose virtual IPs could take the addresses. An error is reported with the service.</summary>
    private ServiceSpec ReserveFixedAddresses(ServiceSpec service)
    {
        if (FixedAddresses.FindReasonToIgnore(transaction, service) is not null) return service.WithoutFixedAddresses();
        if (FixedAddresses.Check(transaction, service) is null) FixedAddresses.Reserve(transaction, service, new TransactionWriter(transaction));
        return service;
    }

    /// <summary>Prefixes the error with the service's name, unless it already starts with it.</summary>
    private static ClusterError Naming(string service, ClusterError error)
    {
        string subject = $"service {service}";
        bool isNamed = error.Message.StartsWith(subject, StringComparison.Ordinal) && error.Message[subject.Length..] is [':' or ' ', ..];
        return isNamed ? error : error with { Message = $"{subject}: {error.Message}" };
    }

    private ClusterError? Deploy(NetworkSpec network)
    {
        if (transaction.FindNetworkByName(network.Name) is not { } present)
        {
            Result<NetworkRecord> created = NetworkCommands.Create(transaction, network, ids);
            return created.Error ?? Note(StackAction.Created, StackMember.Network, network.Name);
        }

        if (!StackMembers.IsOf(spec.Name, present.Spec.Labels)) return NotOurs($"network {network.Name}");
        if (!network.Subnet.IsNone && network.Subnet != present.Subnet)
            return ClusterError.FailedPrecondition(
                $"network {network.Name} has the subnet {present.Subnet}, which cannot change to {network.Subnet}: remove the stack first, "
                    + "or give the network another name");
        if (network.IsDualStack != present.Spec.IsDualStack || (!network.Ipv6Subnet.IsNone && network.Ipv6Subnet != present.Ipv6Subnet))
            return ClusterError.FailedPrecondition(
                $"network {network.Name} {(present.Ipv6Subnet.IsNone ? "has no IPv6" : $"has the IPv6 subnet {present.Ipv6Subnet}")}, which cannot "
                    + "change: remove the stack first, or give the network another name");

        // Naming the default gateway changes nothing. An import cannot tell whether the original file names it.
        if (present.Spec.Gateway.IsNone && network.Gateway == present.Subnet.At(1)) network = network with { Gateway = default };
        NetworkSpec next = present.Spec with { Labels = network.Labels, IsAttachable = network.IsAttachable };
        if (network != next with { Subnet = network.Subnet, Ipv6Subnet = network.Ipv6Subnet })
            return ClusterError.FailedPrecondition(
                $"network {network.Name} already exists with other settings, and only labels and attachable can change: remove the stack first, "
                    + "or give the network another name");
        bool wasPruned = transaction.FindStackByName(spec.Name)?.Leaving.Contains(present.Id) == true;
        if (next == present.Spec && !wasPruned) return null;
        transaction.Put(present with { Spec = next });
        return Note(StackAction.Updated, StackMember.Network, network.Name);
    }

    private ClusterError? Deploy(CsiVolumeSpec volume)
    {
        Result<StackAction?> done = Csi.CsiVolumeCommands.Deploy(transaction, volume, ids);
        return done.Error ?? (done.Value is { } action ? Note(action, StackMember.Volume, volume.Name) : null);
    }

    private ClusterError? Deploy(SecretSpec file)
    {
        Result<SecretSpec> opened = SecretEncryption.Open(transaction, file);
        if (opened.Error is { } error) return error;
        file = opened.Value;
        StackMember member = MemberOf(file.Kind);
        if (transaction.FindSecretByName(file.Kind, file.Name) is not { } present)
        {
            Result<SecretRecord> created = SecretCommands.Create(transaction, file, ids);
            return created.Error ?? Note(StackAction.Created, member, file.Name);
        }

        string what = $"{SecretReferenceSyntax.Name(file.Kind)} {file.Name}";
        if (!StackMembers.IsOf(spec.Name, present.Labels)) return NotOurs(what);
        if (file.IsTemplate != present.IsTemplate || !file.Content.AsSpan().SequenceEqual(present.Content.AsSpan()))
            _replaced.Add(SecretRevisions.Replace(transaction, present, file, ids));
        else if (file.Labels.Equals(present.Labels)) return null;
        else transaction.Put(present with { Labels = file.Labels });
        return Note(StackAction.Updated, member, file.Name);
    }

    private ClusterError? Deploy(ServiceSpec service)
    {
        if (transaction.FindServiceByName(service.Name) is not { } present)
        {
            Result<ServiceRecord> created = ServiceCommands.Create(transaction, service, ids);
            return created.Error ?? Note(StackAction.Created, StackMember.Service, service.Name);
        }

        if (!StackMembers.IsOf(spec.Name, present.Spec.Labels))
            return ClusterError.AlreadyExists($"it already exists and is not part of stack {spec.Name}: remove it, or give the stack another name");

        // A file with a range of replicas leaves the count to the scaler.
        service = Model.Scaling.ScalingPolicy.WithNearest(service, present.Spec.Replicas);

        // Keep the force-update counter: the Compose file does not have it, and resetting it would replace the
        // containers again. Raising it runs a failed migration again, even if the file has not changed.
        bool runsAgain = !SkipsMigrations && Migrations.IsOne(spec, service) && Migrations.FindFailure(transaction, present) is not null;
        Result<ServiceRecord> updated = ServiceCommands.Update(
            transaction, present.Id, present.Meta.Version, service with { ForceUpdate = present.Spec.ForceUpdate + (runsAgain ? 1 : 0) });
        if (!updated.IsOk || updated.Value == present) return updated.Error;
        bool isSame = updated.Value.Update == present.Update
            && StatedChoices.AreOnlyDifference(transaction, present.Spec, updated.Value.Spec);
        return isSame ? null : Note(StackAction.Updated, StackMember.Service, service.Name);
    }

    /// <summary>Returns the stack's networks that are to be removed once they are unused.</summary>
    public ValueList<NetworkId> Leaving(StackRecord stack) => stack.Leaving.Union(_leaving)
        .Where(id => transaction.GetNetwork(id) is { } network && spec.Networks.All(wanted => wanted.Name != network.Spec.Name)).ToValueList();

    /// <summary>
    /// Marks for removal the networks, secrets and configs that the spec has dropped and that nothing needs. Stopping
    /// tasks may still use them.
    /// </summary>
    private void PruneShared()
    {
        ValueList<NetworkId> going = transaction.FindStackByName(spec.Name)?.Leaving ?? [];
        foreach (NetworkRecord network in StackMembers.NetworksOf(transaction, spec.Name).Where(declared.Contains))
        {
            if (going.Contains(network.Id)) continue;
            if (spec.Networks.Any(wanted => wanted.Name == network.Spec.Name) || IsWanted(transaction.ServicesOfNetwork(network.Id))) continue;
            _leaving.Add(network.Id);
            Note(StackAction.Removed, StackMember.Network, network.Spec.Name);
        }

        foreach (SecretRecord file in StackMembers.SecretsOf(transaction, spec.Name).Where(declared.Contains))
        {
            bool isInSpec = spec.Secrets.Any(wanted => wanted.Kind == file.Kind && wanted.Name == file.Name);
            if (file.IsReplaced || isInSpec || IsWanted(transaction.ServicesOfSecret(file.Id))) continue;
            if (SecretCommands.CheckUnreferenced(transaction, file) is not null) continue;
            transaction.Put(file with { IsReplaced = true });
            Note(StackAction.Removed, MemberOf(file.Kind), file.Name);
        }
    }

    private bool IsWanted(IEnumerable<ServiceRecord> users) =>
        users.Any(service => service is { Removing: false, Spec.Container.OneOff: null } && !_prunedLater.Contains(service.Id));

    private static StackMember MemberOf(SecretKind kind) => kind == SecretKind.Secret ? StackMember.Secret : StackMember.Config;

    /// <summary>
    /// A pruned service stays reachable until its dependents have stopped, but another service may need its ports at
    /// once.
    /// </summary>
    private ClusterError? PruneServices()
    {
        HashSet<string> kept = spec.Services.Select(service => service.Name).ToHashSet(StringComparer.Ordinal);
        foreach (ServiceRecord service in StackMembers.ServicesOf(transaction, spec.Name))
        {
            if (service.Removing || kept.Contains(service.Spec.Name)) continue;
            if (!PrunesAtOnce && DeferredPruning.CanWait(transaction, spec, service.Spec)) _prunedLater.Add(service.Id);
            else if (Prune(service.Id) is { } error) return error;
            _pruned.Add(service);
            Note(StackAction.Removed, StackMember.Service, service.Spec.Name);
        }

        return null;
    }

    private ClusterError? Prune(ServiceId id)
    {
        if (ServiceCommands.Remove(transaction, id, isWithOthers: true).Error is { } error) return error;
        transaction.Put(ServiceEndpoints.ReleasePorts(transaction, transaction.GetService(id)!, new TransactionWriter(transaction)));
        return null;
    }

    private ClusterError NotOurs(string what) => ClusterError.AlreadyExists(
        $"{what} already exists and is not part of stack {spec.Name}: declare it external to use it, or rename it in the stack");

    /// <summary>Records a change. Always returns null, so that it can end an expression.</summary>
    private ClusterError? Note(StackAction action, StackMember member, string name)
    {
        _changes.Add(new StackChange(action, member, name));
        return null;
    }
}

/// <summary>The result of a stack deployment.</summary>
/// <param name="Changes">The changes in the order in which they were made; empty if everything already matched the
/// spec.</param>
public sealed record StackDeployment(StackRecord Stack, IReadOnlyList<StackChange> Changes)
{
    /// <summary>False if the stack keeps its revision.</summary>
    public bool IsNewRelease { get; init; }

    /// <summary>What the isolation of a clone has left out.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];

    public IReadOnlyList<Exposure.Opening> Openings { get; init; } = [];

    /// <summary>What an automatic rollback has not restored; see <see cref="Exposure.KeptRestrictions.Describe"/>.</summary>
    public IReadOnlyList<string> KeptLimits { get; init; } = [];
}

public readonly record struct StackChange(StackAction Action, StackMember Member, string Name);

// The names of the values of both enums are stored, in ReleaseChange.
public enum StackAction { Created, Updated, Removed }

public enum StackMember { Network, Secret, Config, Service, Volume }
