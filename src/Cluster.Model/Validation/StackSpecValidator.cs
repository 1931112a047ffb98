namespace Cluster.Model.Validation;

/// <summary>Validates a stack as a whole. Each member is checked by the rules for its own kind.</summary>
public static class StackSpecValidator
{
    public static ClusterError? Validate(StackSpec spec) =>
        Name(spec.Name)
        ?? Members("network", spec.Name, spec.Networks, network => (network.Name, network.Labels))
        ?? Members("secret or config", spec.Name, spec.Secrets, file => ($"{file.Kind} {file.Name}", file.Labels), "secrets and configs")
        ?? Members("service", spec.Name, spec.Services, service => (service.Name, service.Labels))
        ?? Members("volume", spec.Name, spec.CsiVolumes, volume => (volume.Name, volume.Labels))
        ?? Dependencies(spec)
        ?? Size(spec);

    public static ClusterError? Name(string name) => TextRules.IsDnsLabel(name)
        ? null
        : ClusterError.Invalid(
            $"stack name '{name}' is not allowed: 1 to {SpecLimits.MaxName} letters, digits, '-' and '_', the first and the last a letter or digit");

    /// <summary>Checks the number of members of one kind, which a reader knows before it has read them.</summary>
    public static ClusterError? Count(string stack, int count, string members) => count <= SpecLimits.MaxItems
        ? null
        : ClusterError.Invalid($"stack {stack} has {count} {members} (at most {SpecLimits.MaxItems}): split it");

    private static ClusterError? Members<T>(
        string noun, string stack, ValueList<T> members, Func<T, (string Name, Labels Labels)> read, string? plural = null)
    {
        if (Count(stack, members.Count, plural ?? noun + "s") is { } tooMany) return tooMany;
        HashSet<string> names = new(StringComparer.Ordinal);
        foreach (T member in members)
        {
            (string name, Labels labels) = read(member);
            if (!names.Add(name)) return ClusterError.Invalid($"stack {stack}: {noun} {name} is given twice");
            if (labels.Get(StackRecord.Label) != stack)
                return ClusterError.Invalid($"stack {stack}: {noun} {name} lacks the label {StackRecord.Label}={stack}, which identifies it");
        }

        return null;
    }

    /// <summary>Rejects dependencies that could block forever.</summary>
    private static ClusterError? Dependencies(StackSpec spec)
    {
        Dictionary<string, ServiceSpec> services = spec.Services.ToDictionary(service => service.Name, StringComparer.Ordinal);
        foreach (ServiceSpec service in spec.Services)
        {
            foreach (ServiceDependency dependency in service.DependsOn)
            {
                if (!services.TryGetValue(dependency.Service, out ServiceSpec? other)) continue;
                if (other.Schedule is not null)
                    return ClusterError.Invalid($"service {service.Name} cannot wait for {other.Name}, which runs only on a schedule");
                bool isEndless = !other.Mode.IsJob() && other.Restart.Condition == RestartCondition.Any;
                if (dependency.Condition == DependencyCondition.Completed && isEndless)
                    return ClusterError.Invalid(
                        $"service {service.Name} waits until {other.Name} has completed, which is restarted whenever it ends: make "
                            + $"{other.Name} a job (deploy: {{mode: replicated-job}}), or give it restart: \"no\"");
            }

            if (ServiceDependency.WayTo(service.Name, service, services.GetValueOrDefault) is { } way)
                return ClusterError.Invalid("services wait for each other: " + string.Join(" -> ", way));
        }

        return null;
    }

    /// <summary>A stack is sent in one message and written in one log entry.</summary>
    private static ClusterError? Size(StackSpec spec)
    {
        long bytes = spec.Secrets.Sum(file => (long)file.Content.Length);
        return bytes > SpecLimits.MaxStackSecretBytes
            ? ClusterError.Invalid(
                $"stack {spec.Name}: its secrets and configs have {bytes} bytes together (at most {SpecLimits.MaxStackSecretBytes}): "
                    + "create the large ones separately and declare them external")
            : null;
    }
}
