using Cluster.Model.Parsing;
using Cluster.Model.Placement;
using Cluster.Model.Routes;

namespace Cluster.Model.Validation;

/// <summary>
/// Validates a service spec independently of the cluster's state. Swarm features that this version lacks are rejected
/// as <see cref="ErrorKind.Unsupported"/>, never ignored.
/// </summary>
public static class ServiceSpecValidator
{
    private static readonly TimeSpan LongestSpan = TimeSpan.FromDays(365);

    public static ClusterError? Validate(ServiceSpec spec) =>
        Name(spec.Name)
        ?? TextRules.Labels("service labels", spec.Labels)
        ?? Mode(spec)
        ?? JobValidator.Validate(spec)
        ?? Scaling.ScalingValidator.Validate(spec)
        ?? DependsOn(spec)
        ?? ContainerSpecValidator.Validate(spec.Container, spec.Network)
        ?? Resources(spec.Resources)
        ?? Restart(spec.Restart)
        ?? PlacementOf(spec.Name, spec.Mode, spec.Placement)
        ?? PortSpecValidator.Validate(spec.Ports, spec.Network)
        ?? EndpointValidator.Validate(spec)
        ?? RouteValidator.Validate(spec)
        ?? MountDataValidator.Validate(spec)
        ?? UpdatePolicyValidator.Validate(spec)
        ?? Members.MemberValidator.Validate(spec)
        ?? LogDriverValidator.Validate(spec.LogDriver)
        ?? Size(spec);

    private static ClusterError? Name(string name) => TextRules.IsDnsLabel(name)
        ? null
        : ClusterError.Invalid(
            $"service name '{name}' is not allowed: 1 to {SpecLimits.MaxName} letters, digits, '-' and '_', "
                + "the first and the last a letter or digit");

    private static ClusterError? Mode(ServiceSpec spec)
    {
        if (spec.Mode.IsGlobal())
        {
            return spec is { Replicas: 1, Placement.MaxReplicasPerNode: 0 }
                ? null
                : ClusterError.Invalid("a global service runs one task on each node: replicas, and replicas per node, are for mode replicated");
        }

        return spec.Replicas is >= 0 and <= SpecLimits.MaxReplicas
            ? null
            : ClusterError.Invalid($"{spec.Replicas} replicas are not allowed: 0 to {SpecLimits.MaxReplicas}");
    }

    private static ClusterError? DependsOn(ServiceSpec spec)
    {
        if (spec.DependsOn.Count > SpecLimits.MaxItems)
            return ClusterError.Invalid($"{spec.DependsOn.Count} services to wait for are too many (at most {SpecLimits.MaxItems})");
        foreach (ServiceDependency dependency in spec.DependsOn)
        {
            if (dependency.Service == spec.Name) return ClusterError.Invalid($"service {spec.Name} cannot wait for itself");
            if (Name(dependency.Service) is { } error) return error;
            if (!Enum.IsDefined(dependency.Condition)) return ClusterError.Invalid($"the condition for service {dependency.Service} is not known");
        }

        return null;
    }

    private static ClusterError? Resources(ResourceRequirements resources)
    {
        if (resources.PidsLimit < 0) return ClusterError.Invalid($"pids limit {resources.PidsLimit} is negative: 0 is unlimited");
        if (resources.SwapBytes is < -1) return ClusterError.Invalid($"swap {resources.SwapBytes} is negative: -1 is unlimited");
        if (resources is { SwapBytes: not null, Limits.MemoryBytes: 0 })
            return ClusterError.Invalid("a swap limit needs a memory limit: set that too");
        if (resources.LayerBytes is not 0 and < SpecLimits.MinLayerBytes)
            return ClusterError.Invalid(
                $"storage size {resources.LayerBytes} is not allowed: at least {ByteSize.Format(SpecLimits.MinLayerBytes)}, or 0 for no limit");
        return Amount("limit", resources.Limits)
            ?? Amount("reservation", resources.Reservations)
            ?? GenericResourceValidator.ValidateWanted(resources.Generic)
            ?? CgroupLimitsValidator.Validate(resources.Cgroup, resources.Limits)
            ?? NotAbove("memory", resources.Reservations.MemoryBytes, resources.Limits.MemoryBytes, ByteSize.Format)
            ?? NotAbove("CPUs", resources.Reservations.NanoCpus, resources.Limits.NanoCpus, CpuCount.Format);
    }

    private static ClusterError? Amount(string what, Resources amount)
    {
        if (amount.NanoCpus is not 0 and < SpecLimits.MinNanoCpus)
            return ClusterError.Invalid(
                $"CPU {what} {CpuCount.Format(amount.NanoCpus)} is not allowed: at least {CpuCount.Format(SpecLimits.MinNanoCpus)}, or 0 for none");
        if (amount.MemoryBytes is not 0 and < SpecLimits.MinMemoryBytes)
            return ClusterError.Invalid(
                $"memory {what} {ByteSize.Format(amount.MemoryBytes)} is not allowed: "
                    + $"at least {ByteSize.Format(SpecLimits.MinMemoryBytes)}, or 0 for none");
        return null;
    }

    private static ClusterError? NotAbove(string what, long reservation, long limit, Func<long, string> format) =>
        limit > 0 && reservation > limit
            ? ClusterError.Invalid($"reservation of {format(reservation)} {what} is above the limit of {format(limit)}: lower it or raise the limit")
            : null;

    private static ClusterError? Restart(RestartPolicy restart)
    {
        if (restart.MaxAttempts < 0) return ClusterError.Invalid($"restart attempts {restart.MaxAttempts} are negative: 0 is unlimited");
        return TextRules.Span("restart delay", restart.Delay, LongestSpan) ?? TextRules.Span("restart window", restart.Window, LongestSpan);
    }

    private static ClusterError? PlacementOf(string service, ServiceMode mode, Specs.Placement placement)
    {
        if (placement.MaxReplicasPerNode < 0)
            return ClusterError.Invalid($"{placement.MaxReplicasPerNode} replicas per node are not allowed: 0 is unlimited");
        if (placement.Priority is < -SpecLimits.MaxPriority or > SpecLimits.MaxPriority)
            return ClusterError.Invalid($"priority {placement.Priority} is not allowed: {-SpecLimits.MaxPriority} to {SpecLimits.MaxPriority}");
        if (TextRules.Texts("constraints", placement.Constraints) is { } size) return size;
        Result<IReadOnlyList<ConstraintExpression>> constraints = ConstraintExpression.ParseAll(placement.Constraints);
        if (constraints.Error is { } wrong) return wrong;
        ConstraintExpression[] neighbours = [.. constraints.Value.Where(static constraint => constraint.IsAboutService)];
        if (Array.Find(neighbours, constraint => constraint.Values.Contains(service)) is { } itself)
            return ClusterError.Invalid(
                $"constraint '{itself.Text}' is about the service itself: for one task on each node allow 1 replica per node");
        if (mode.IsGlobal() && neighbours is [var neighbour, ..])
            return ClusterError.Invalid(
                $"constraint '{neighbour.Text}' is for replicated services: a global service can use only node attributes, "
                    + "such as node.labels.NAME");
        foreach (string key in placement.SpreadOver)
        {
            bool known = IsLabelKey(key, ConstraintExpression.NodeLabelPrefix) || IsLabelKey(key, ConstraintExpression.EngineLabelPrefix);
            if (!known) return ClusterError.Invalid($"spread over '{key}' is not supported: you can use node.labels.NAME and engine.labels.NAME");
        }

        return TextRules.Texts("spread preferences", placement.SpreadOver)
            ?? TextRules.Texts("platforms", placement.Platforms.Select(static platform => platform.ToString()).ToValueList());
    }

    private static bool IsLabelKey(string key, string prefix) =>
        key.Length > prefix.Length && key.StartsWith(prefix, StringComparison.OrdinalIgnoreCase);

    private static ClusterError? Size(ServiceSpec spec)
    {
        long total = spec.Container.Command.Concat(spec.Container.Args).Concat(spec.Container.Env).Concat(spec.Placement.Constraints)
                .Concat(spec.Placement.Platforms.Select(static platform => platform.ToString()))
                .Concat(spec.Container.HealthCheck?.Test ?? []).Concat(spec.Container.Readiness?.Test ?? []).Concat(spec.Container.Privileges.Devices)
                .Concat(spec.Container.PrimaryCheck?.Test ?? [])
                .Concat(spec.Container.Mounts.SelectMany(static mount => mount.Texts()))
                .Concat(spec.Networks.SelectMany(network => network.Aliases)).Sum(t => (long)t.Length)
            + spec.Container.Privileges.SeccompProfile.Length
            + spec.Labels.Items.Concat(spec.Container.Labels.Items).Sum(l => (long)l.Key.Length + l.Value.Length);
        return total > SpecLimits.MaxTotalText
            ? ClusterError.Invalid(
                $"the service spec has {total} characters (at most {SpecLimits.MaxTotalText}): keep large data in the image or a volume")
            : null;
    }
}
