using System.Globalization;
using Cluster.Control.Orchestrator;
using Cluster.Control.Routes;
using Cluster.Model.Parsing;
using Cluster.Model.Routes;
using Cluster.Model.Templates;
using Cluster.Model.Validation;

namespace Cluster.Control.Api;

/// <summary>
/// Validates a service spec against the current cluster state. <see cref="Allocator.ServiceEndpoints"/> handles the
/// addresses and ports that it requests.
/// </summary>
internal static class ServiceChecks
{
    /// <summary>Returns the spec as it will be stored, with the ids of the objects that it refers to.</summary>
    public static Result<ServiceSpec> Accept(WorkingTransaction view, ServiceSpec spec)
    {
        Result<ServiceSpec> bound = CheckAndBind(view, spec);
        Result<ServiceSpec> admitted = bound.Error ?? Clones.CloneGuard.Admit(view, bound.Value);
        bool isRewritten = admitted.IsOk && !ReferenceEquals(admitted.Value, bound.Value);
        return isRewritten ? CheckAndBind(view, admitted.Value) : admitted;
    }

    /// <summary>The same without the rules for clones. A one-off task inherits the isolation of its service.</summary>
    public static Result<ServiceSpec> CheckAndBind(WorkingTransaction view, ServiceSpec spec) =>
        (ServiceSpecValidator.Validate(spec)
            ?? (spec.Container.OneOff is null ? null : OneOffIsFixed(spec))
            ?? SecretVariables(view, spec)
            ?? MemberSettings(view, spec)
            ?? Checks(view, spec)
            ?? Priority(view, spec)
            ?? AddedField.CheckLevel(spec.Container.AddedFields(), view.Cluster?.FeatureLevel ?? FeatureLevels.First)
            ?? Templates(spec.Container)
            ?? CronTimes.Validate(view, spec)
            ?? Scaling.ScalingClock.Validate(view, spec)
            ?? FeatureLevel(view, spec)
            ?? Exposure.ListenChecks.Check(view, spec)
            ?? RouteChecks.Check(view, spec)
            ?? TraefikChecks.Update(view, spec)
            ?? Strategy(view, spec)
            ?? Csi.CsiVolumeCommands.CheckMounts(view, spec)
            ?? Ports(view, spec)) is { } error
            ? error
            : ServiceBinding.Bind(view, WithStorableResources(view, WithStorableAppArmor(view, StatedChoices.Storable(view, spec))));

    /// <summary>Until the upgrade is complete, these settings do what they did in the release: nothing, or share the first GPUs.</summary>
    private static ServiceSpec WithStorableResources(StoreView view, ServiceSpec spec)
    {
        if (view.Cluster is { FeatureLevel: >= FeatureLevels.Fourth } || !spec.Resources.NeedsFourthLevel()) return spec;
        IEnumerable<string> devices = spec.Resources.Generic.Where(static one => one.IsDevice)
            .SelectMany(static one => Enumerable.Range(0, (int)Math.Min(one.Amount, SpecLimits.MaxItems)).Select(index => $"{one.Kind}={index}"));
        Privileges privileges = spec.Container.Privileges with { Devices = [.. spec.Container.Privileges.Devices, .. devices] };
        ValueList<GenericResource> generic = [.. spec.Resources.Generic.Where(static one => !one.IsDevice)];
        return spec with
        {
            Container = spec.Container with { Privileges = privileges },
            Resources = spec.Resources with { Cgroup = CgroupLimits.None, LayerBytes = 0, Generic = generic },
        };
    }

    private static ClusterError? Priority(StoreView view, ServiceSpec spec) =>
        view.Cluster is not { FeatureLevel: >= FeatureLevels.Fourth } && spec.Placement.Priority != 0
            ? FeatureLevels.TooLow("a service cannot have a priority")
            : null;

    /// <summary>Older managers accept <c>apparmor=unconfined</c> without storing it, so it must not be refused during an upgrade.</summary>
    private static ServiceSpec WithStorableAppArmor(StoreView view, ServiceSpec spec)
    {
        Privileges privileges = spec.Container.Privileges;
        if (privileges.AppArmorProfile != Privileges.NoAppArmorProfile || view.Cluster is { FeatureLevel: >= FeatureLevels.Third }) return spec;
        return spec with { Container = spec.Container with { Privileges = privileges with { AppArmorProfile = "" } } };
    }

    public static ClusterError OneOffIsFixed(ServiceSpec spec) =>
        ClusterError.Invalid($"{spec.Name} is a one-off task of 'cluster service run': it can only be removed");

    private static ClusterError? MemberSettings(StoreView view, ServiceSpec spec) =>
        spec.DeclaresMembers() && !Members.MemberSet.AreKnown(view)
            ? FeatureLevels.TooLow("a service cannot have a primary check, a member group, a limit on unavailable members or a fixed address")
            : null;

    private static ClusterError? Checks(StoreView view, ServiceSpec spec) =>
        view.Cluster is not { FeatureLevel: >= FeatureLevels.Fourth } && spec.Container.NeedsFourthLevel()
            ? FeatureLevels.TooLow("a service cannot have a readiness, HTTP or TCP check")
            : null;

    private static ClusterError? SecretVariables(StoreView view, ServiceSpec spec) =>
        view.Cluster is not { FeatureLevel: >= FeatureLevels.Third } && spec.Container.Secrets.Any(static secret => secret.IsVariable)
            ? FeatureLevels.TooLow("a secret cannot be an environment variable")
            : null;

    /// <summary>
    /// Refuses values that a manager of the first feature level would refuse, drop or read differently.
    /// </summary>
    private static ClusterError? FeatureLevel(StoreView view, ServiceSpec spec)
    {
        if (view.Cluster is { FeatureLevel: >= FeatureLevels.Second }) return null;
        ServiceRecord? present = view.FindServiceByName(spec.Name);
        string? feature = spec switch
        {
            { Container.HealthCheck.Test: { Count: > 2 } test } when test[0] == "CMD-SHELL" =>
                "CMD-SHELL with several words",
            { Ports.Count: > SpecLimits.MaxItems } => $"more than {SpecLimits.MaxItems} ports",
            { Schedule.Cron: var cron } when CronFields.NeedsSecondLevel(cron)
                && cron != present?.Spec.Schedule?.Cron && cron != present?.PreviousSpec?.Schedule?.Cron =>
                "a schedule with H or with both day fields",
            _ when spec.Ports.Any(static port => port.IsLoopbackOnly) => "a port on 127.0.0.1",
            _ when spec.Container.Mounts.Any(static mount => !mount.TmpfsOptions.IsEmpty) =>
                "tmpfs options beside size, mode and ro",
            _ when spec.Container.Mounts.Any(static mount => CopyPolicy.Of(mount.VolumeLabels).Value != default) =>
                "volumes with copies",
            _ when spec.Container.Mounts.Any(static mount => mount.Type == MountType.Cluster) => "a mount of type cluster",
            _ when Model.Csi.CsiDriver.IsDriver(spec.Container) => "a CSI driver",
            _ when spec.LogDriver?.UsesTls() == true => "syslog over TLS",
            { Scaling: not null } => "a range of replicas",
            _ => null,
        };
        return feature is null ? null : FeatureLevels.TooLow($"a service cannot have {feature}");
    }

    /// <summary>Refuses a strategy that the cluster or a cluster volume of the service cannot have.</summary>
    private static ClusterError? Strategy(StoreView view, ServiceSpec spec)
    {
        if (spec.Update.Strategy == UpdateStrategy.Rolling) return null;
        string strategy = $"update strategy {PolicyNames.Of(spec.Update.Strategy)}";
        if (!TaskHandover.IsAllowed(view)) return FeatureLevels.TooLow($"a service cannot have the {strategy}");
        IEnumerable<string> unshared =
            from mount in spec.Container.Mounts
            where mount.Type == MountType.Cluster
            from volume in view.CsiVolumes
            where mount.Source == volume.Name || mount.Source == Model.Csi.CsiVolumeSpec.GroupPrefix + volume.Spec.Group
            where volume.Spec.Sharing == Model.Csi.CsiSharing.None
                || (volume.Spec.Sharing == Model.Csi.CsiSharing.OneWriter && !mount.ReadOnly)
            select volume.Name;
        return unshared.FirstOrDefault() is { } name
            ? ClusterError.Invalid($"{strategy} is not possible: an old and a new task cannot share volume {name}")
            : null;
    }

    /// <summary>
    /// Checks that nodes will be able to parse the templates. Their values are known only on the node.
    /// </summary>
    private static ClusterError? Templates(ContainerSpec container)
    {
        foreach (string text in container.Templates())
        {
            if (!text.Contains(TextRules.Placeholder, StringComparison.Ordinal) || GoTemplate.Parse(text).Error is not { } error) continue;
            return error with { Message = $"a placeholder in '{text}' is not allowed: {error.Message}" };
        }

        return null;
    }

    /// <summary>
    /// Checks the ports against those in the managers' records. A service on such a port would cut the manager off,
    /// permanently after a restart.
    /// </summary>
    private static ClusterError? Ports(StoreView view, ServiceSpec spec)
    {
        if (!spec.Ports.Any(static port => port is { Protocol: PortProtocol.Tcp, PublishedPort: > 0 })) return null;
        foreach (NodeRecord node in view.Nodes)
        {
            if (node.Manager is not { } manager || !int.TryParse(
                manager.Address.AsSpan(manager.Address.LastIndexOf(':') + 1), NumberStyles.None, CultureInfo.InvariantCulture, out int taken))
                continue;
            if (spec.Ports.Any(port => port.Protocol == PortProtocol.Tcp && port.PublishedPort == taken))
                return ClusterError.Invalid(
                    $"published port {taken}/tcp is not allowed: manager {node.Spec.Name} is reached at {manager.Address}; publish another one");
        }

        return null;
    }
}

/// <summary>
/// Resolves the references in a service spec. A user refers to networks, secrets and configs by name, id or id prefix.
/// The stored spec has their real names and ids, so the template changes when an object is recreated under the same
/// name.
/// </summary>
internal static class ServiceBinding
{
    /// <param name="spec">A spec from the user, or one stored earlier. An id stays valid as long as its object exists
    /// and has the same name.</param>
    public static Result<ServiceSpec> Bind(StoreView view, ServiceSpec spec)
    {
        if (!spec.DependsOn.IsEmpty && Dependencies.Lead(view, spec, spec.Name))
            return ClusterError.Invalid($"service {spec.Name} would wait for itself: its dependencies form a cycle");
        if (spec.Networks.IsEmpty && spec.Container.Secrets.IsEmpty) return spec;
        List<NetworkAttachment> networks = [];
        bool isInternal = true;
        foreach (NetworkAttachment attachment in spec.Networks)
        {
            Result<NetworkRecord> found =
                view.GetNetwork(attachment.Id) is { } known && known.Spec.Name == attachment.Name ? known : Lookup.Network(view, attachment.Name);
            if (found.Error is { } missing) return Of(spec, missing, "network");
            NetworkRecord network = found.Value;
            if (network.IsIngress)
                return ClusterError.Invalid(
                    $"service {spec.Name}: network {network.Spec.Name} is for published ports only: create a network of your own");
            if (Leaving(view, spec, network.Spec.Labels, $"network {network.Spec.Name}") is { } going) return going;
            if (networks.Exists(other => other.Id == network.Id))
                return ClusterError.Invalid($"service {spec.Name}: network {network.Spec.Name} is given twice");
            networks.Add(attachment with { Name = network.Spec.Name, Id = network.Id });
            isInternal &= network.Spec.IsInternal;
        }

        // The runtime mounts remote volumes from within the container's own network.
        if (networks.Count > 0 && isInternal
            && spec.Container.Mounts.FirstOrDefault(static mount => VolumeStorage.IsRemote(mount.Storage?.FileSystem ?? "")) is { } share)
        {
            return ClusterError.Invalid(
                $"service {spec.Name}: volume {share.Source} is on another machine ({share.Storage!.Device}), which internal networks "
                    + "cannot reach: add a network that is not internal");
        }

        List<SecretReference> files = [];
        foreach (SecretReference reference in spec.Container.Secrets)
        {
            Result<SecretRecord> found = view.GetSecret(reference.Id) is { } known && known.Kind == reference.Kind && known.Name == reference.Name
                ? known
                : Lookup.Secret(view, reference.Kind, reference.Name);
            if (found.Error is { } missing) return Of(spec, missing, SecretReferenceSyntax.Name(reference.Kind));
            SecretRecord file = found.Value;
            if (file.Name.StartsWith(SiteFile.Prefix, StringComparison.Ordinal) || file.Name == SiteFile.Challenge)
                return ClusterError.Invalid(
                    $"service {spec.Name}: secret {file.Name} belongs to the cluster's routes and cannot be mounted");
            if (Leaving(view, spec, file.Labels, $"{SecretReferenceSyntax.Name(file.Kind)} {file.Name}") is { } going) return going;
            if (reference.IsVariable && !file.IsTemplate && SecretVariable.CheckContent(reference, file.Content.AsSpan()) is { } unfit)
                return unfit with { Message = $"service {spec.Name}: {unfit.Message}" };
            files.Add(reference with { Name = file.Name, Id = file.Id });
        }

        return spec with { Networks = networks.ToValueList(), Container = spec.Container with { Secrets = files.ToValueList() } };
    }

    /// <summary>
    /// Returns the spec as a user would write it: with names only, which are resolved again when it is next bound.
    /// </summary>
    public static ServiceSpec Unbind(ServiceSpec spec) => spec with
    {
        Networks = spec.Networks.Select(static attachment => attachment with { Id = default }).ToValueList(),
        Container = spec.Container with { Secrets = spec.Container.Secrets.Select(static file => file with { Id = default }).ToValueList() },
    };

    /// <summary>A new user of the object would block the removal of its stack forever.</summary>
    private static ClusterError? Leaving(StoreView view, ServiceSpec spec, Labels labels, string member) =>
        labels.Get(StackRecord.Label) is { } stack && view.FindStackByName(stack) is { Removing: true }
            ? ClusterError.FailedPrecondition($"service {spec.Name}: {member} is being removed with stack {stack}; use another one")
            : null;

    private static ClusterError Of(ServiceSpec spec, ClusterError error, string noun) =>
        error with { Message = $"service {spec.Name}: {error.Message}; 'cluster {noun} ls' lists the existing ones" };
}
