namespace Cluster.Model.Validation;

/// <summary>Validates generic resources: each kind appears once, and amounts are in range.</summary>
public static class GenericResourceValidator
{
    /// <summary>The maximum number of kinds for one node or service.</summary>
    public const int MaxKinds = 40;

    private const long MaxAmount = int.MaxValue;

    private const int MaxName = 128;

    /// <summary>Handles the generic resources that each task of a service reserves.</summary>
    public static ClusterError? ValidateWanted(ValueList<GenericResource> resources) =>
        resources.FirstOrDefault(static one => !one.Names.IsEmpty) is { } named
            ? ClusterError.Invalid($"generic resource '{named}' has names: a service reserves an amount, such as {named.Kind}=1")
            : Validate(resources, static one => one.IsDevice ? IsDeviceKind(one.Kind) : TextRules.IsObjectName(one.Kind));

    /// <summary>Handles the resources that a node's operator declares.</summary>
    public static ClusterError? Validate(ValueList<GenericResource> resources) => Validate(resources, static one => TextRules.IsObjectName(one.Kind));

    /// <summary>Handles the CDI devices that a node has found.</summary>
    public static ClusterError? ValidateDevices(ValueList<GenericResource> devices) => Validate(devices, static one => IsDeviceKind(one.Kind));

    private static bool IsDeviceKind(string kind) => kind.Split('/') is [_, _] parts && parts.All(TextRules.IsObjectName);

    private static ClusterError? Validate(ValueList<GenericResource> resources, Func<GenericResource, bool> hasValidKind)
    {
        if (resources.Count > MaxKinds)
            return ClusterError.Invalid($"{resources.Count} kinds of generic resources are too many (at most {MaxKinds})");
        HashSet<string> kinds = new(StringComparer.OrdinalIgnoreCase);
        foreach (GenericResource one in resources)
        {
            if (!hasValidKind(one))
                return ClusterError.Invalid($"generic resource '{one.Kind}' is not allowed: {TextRules.ObjectNameForm}");
            if (!kinds.Add(one.Kind)) return ClusterError.Invalid($"generic resource '{one.Kind}' is given twice: give one amount of it");
            if ((one.Names.IsEmpty && one.Amount is < 1 or > MaxAmount) || one.Names.Count > SpecLimits.MaxItems)
                return ClusterError.Invalid(
                    $"generic resource '{one.Kind}': an amount is from 1 to {MaxAmount}, and at most {SpecLimits.MaxItems} have names");
            if (one.Names.FirstOrDefault(static name => !IsName(name)) is { } wrong)
                return ClusterError.Invalid(
                    $"generic resource '{one.Kind}': '{wrong}' is not a valid name: 1 to {MaxName} characters without white space, ',' and '='");
            if (one.Names.Distinct(StringComparer.Ordinal).Count() != one.Names.Count)
                return ClusterError.Invalid($"generic resource '{one.Kind}' has two of the same name");
        }

        return null;
    }

    private static bool IsName(string name) =>
        name.Length is > 0 and <= MaxName && !name.Any(static c => c is ',' or '=' || char.IsWhiteSpace(c) || char.IsControl(c));
}
