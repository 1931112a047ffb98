using System.Globalization;

namespace Cluster.Model.SystemCalls;

/// <summary>
/// What a filter lets pass of what the default one forbids: only that makes it weaker. Where it cannot be told for sure, a call counts as let pass.
/// </summary>
public static class OpenedCalls
{
    /// <summary>Of a container on any node, sorted.</summary>
    public static IReadOnlyList<string> Of(SeccompProfile profile, ContainerSpec container)
    {
        IReadOnlyList<string> capabilities = ContainerCapabilities.Of(container);
        return [.. FilterTarget.KnownArchitectures.Select(architecture => new FilterTarget(capabilities, architecture, Kernel: null))
            .SelectMany(target => Of(profile.For(target), DefaultFilter.For(target)))
            .Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal)];
    }

    /// <summary>The end of a sentence for those who wonder what a service needs privileges for; empty: not for its profile.</summary>
    public static string Explain(ContainerSpec container)
    {
        const int Named = 3;
        IReadOnlyList<string> calls = container.OpenedCalls();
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

    /// <param name="rules">About the call.</param>
    /// <param name="forbidden">The arguments that the default filter forbids; null: all.</param>
    /// <param name="isOpen">Whether it passes where no rule holds.</param>
    private static bool MayPass(IEnumerable<SystemCallRule> rules, ArgumentCondition? forbidden, bool isOpen)
    {
        foreach (SystemCallRule rule in rules)
        {
            if (!FilterAction.Passes(rule.Action)) isOpen &= !rule.Arguments.All(argument => Holds(argument, forbidden) == true);
            else if (rule.Arguments.All(argument => Holds(argument, forbidden) != false)) return true;
        }

        return isOpen;
    }

    /// <summary>Whether a condition holds for all calls that another one is about (true), for none (false), or for some (null).</summary>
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

    /// <summary>Of a comparison for equality: the bits that count, and what they are.</summary>
    private static (ulong Bits, ulong Value) Bits(ArgumentCondition condition) =>
        condition.Comparison == ArgumentCondition.MaskedEqual ? (condition.Value, condition.ValueTwo) : (ulong.MaxValue, condition.Value);
}
