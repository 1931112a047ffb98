using System.Collections.Frozen;
using Cluster.Manager.Scopes.Rules;

namespace Cluster.Manager.Scopes;

/// <summary>
/// The rule of each method that readers or operators may call. A method without one is denied to scoped identities. A new
/// rule goes into <c>Rules/</c>, and the fields of its request into <see cref="FieldTable"/>.
/// </summary>
internal static class ScopeRules
{
    private const string Package = "/cluster.v1.";

    private static readonly FrozenDictionary<string, ScopeRule> ByMethod = new[]
    {
        ClusterRules.All,
        ServiceRules.All,
        StackRules.All,
        CloneRules.All,
        NetworkRules.All,
        SecretRules.All,
        VolumeRules.All,
        CsiRules.All,
        ImageRules.All,
        ObservationRules.All,
        ProblemRules.All,
        ForecastRules.All,
    }
        .SelectMany(static rules => rules)
        .ToDictionary(
            static rule => rule.Method.StartsWith('/') ? rule.Method : Package + rule.Method,
            StringComparer.Ordinal
        )
        .ToFrozenDictionary(StringComparer.Ordinal);

    public static IReadOnlyDictionary<string, ScopeRule> All => ByMethod;

    /// <param name="method">The method's full name, such as /cluster.v1.Control/GetNode.</param>
    public static ScopeRule Of(string method) =>
        ByMethod.GetValueOrDefault(method) ?? ScopeRule.Denied(method, "it concerns the whole cluster");
}
