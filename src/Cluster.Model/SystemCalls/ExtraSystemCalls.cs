using System.Globalization;

namespace Cluster.Model.SystemCalls;

/// <summary>
/// Finds the <see cref="PrivilegedCalls"/> that a profile allows. In case of doubt, a call counts as allowed.
/// </summary>
public static class ExtraSystemCalls
{
    /// <summary>Returns the opened calls of a container on any node, sorted.</summary>
    public static IReadOnlyList<string> Of(SeccompProfile profile, ContainerSpec container)
    {
        IReadOnlyList<string> capabilities = ContainerCapabilities.Of(container);
        return [.. FilterTarget.KnownArchitectures.Select(architecture => new FilterTarget(capabilities, architecture, Kernel: null))
            .SelectMany(target => Of(profile.For(target), PrivilegedCalls.For(target)))
            .Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal)];
    }

    /// <summary>
    /// Returns the end of a sentence that explains why a service needs privileges. Empty if its profile is not the
    /// reason.
    /// </summary>
    public static string Explain(ContainerSpec container)
    {
        const int Named = 3;
        IReadOnlyList<string> calls = container.ExtraSystemCalls();
        string rest = calls.Count > Named ? string.Create(CultureInfo.InvariantCulture, $" and {calls.Count - Named} more") : "";
        return calls.Count > 0
            ? $", and the service's seccomp profile allows {string.Join(", ", calls.Take(Named))}{rest}, which the default one forbids"
            : "";
    }

    private static IEnumerable<string> Of(SystemCallFilter filter, SystemCallFilter standard)
    {
        ILookup<string, SystemCallRule> rules = filter.Rules.SelectMany(static rule => rule.Names.Select(name => (Name: name, Rule: rule)))
            .ToLookup(static named => named.Name, static named => named.Rule, StringComparer.Ordinal);
        bool isOpen = FilterAction.Passes(filter.DefaultAction);
        return standard.Rules
            .SelectMany(rule => rule.Names.Where(name => MayPass(rules[name], rule.Arguments is [var only] ? only : null, isOpen)));
    }

    /// <param name="rules">The rules for the call.</param>
    /// <param name="forbidden">The arguments that the default filter blocks. Null means all.</param>
    /// <param name="isOpen">Whether the call is allowed if no rule matches.</param>
    private static bool MayPass(IEnumerable<SystemCallRule> rules, ArgumentCondition? forbidden, bool isOpen)
    {
        foreach (SystemCallRule rule in rules)
        {
            if (!FilterAction.Passes(rule.Action)) isOpen &= !rule.Arguments.All(argument => Holds(argument, forbidden) == true);
            else if (rule.Arguments.All(argument => Holds(argument, forbidden) != false)) return true;
        }

        return isOpen;
    }

    /// <summary>
    /// Whether a condition holds for all (true), none (false) or some (null) of the calls that another condition
    /// matches.
    /// </summary>
    private static bool? Holds(ArgumentCondition condition, ArgumentCondition? known)
    {
        if (condition.Index != known?.Index) return null;
        (ulong bits, ulong value) = Bits(known);
        if (condition.Comparison is ArgumentCondition.Equal or ArgumentCondition.MaskedEqual)
        {
            (ulong wantedBits, ulong wanted) = Bits(condition);
            return ((value ^ wanted) & bits & wantedBits) != 0 ? false : (wantedBits & ~bits) == 0 ? true : null;
        }

        if (bits != ulong.MaxValue) return null;
        return condition.Comparison switch
        {
            ArgumentCondition.NotEqual => value != condition.Value,
            ArgumentCondition.Less => value < condition.Value,
            ArgumentCondition.LessOrEqual => value <= condition.Value,
            ArgumentCondition.Greater => value > condition.Value,
            ArgumentCondition.GreaterOrEqual => value >= condition.Value,
            _ => null,
        };
    }

    /// <summary>Returns the mask and the expected value of an equality comparison.</summary>
    private static (ulong Bits, ulong Value) Bits(ArgumentCondition condition) =>
        condition.Comparison == ArgumentCondition.MaskedEqual ? (condition.Value, condition.ValueTwo) : (ulong.MaxValue, condition.Value);
}
