namespace Cluster.Model.Validation;

/// <summary>Validates a node spec in isolation. The update command checks whether the role may change.</summary>
public static class NodeSpecValidator
{
    public const int MaxName = TextRules.MaxObjectName;

    public static ClusterError? Validate(NodeSpec spec) =>
        spec.Name.Length > 0 && !IsName(spec.Name)
            ? ClusterError.Invalid(
                $"node name '{spec.Name}' is not allowed: {TextRules.ObjectNameForm}, and not 'self'; give another one with --name")
        : !Enum.IsDefined(spec.Role) ? ClusterError.Invalid($"unknown role {spec.Role}: you can use worker and manager")
        : !Enum.IsDefined(spec.Availability)
            ? ClusterError.Invalid($"unknown availability {spec.Availability}: you can use active, pause and drain")
        : TextRules.Labels("node labels", spec.Labels);

    /// <summary>'self' is reserved for the node that receives the request.</summary>
    public static bool IsName(string text) => TextRules.IsObjectName(text) && !text.Equals("self", StringComparison.OrdinalIgnoreCase);
}
