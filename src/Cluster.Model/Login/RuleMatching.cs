using System.Text;
using Cluster.Model.Certificates;

namespace Cluster.Model.Login;

/// <summary>Decides which rules give a user or job its rights.</summary>
public static class RuleMatching
{
    /// <summary>
    /// Returns the matching rules that have the highest role among them. Those of lower roles do not count: a reader's
    /// wide scope must not widen that of an operator.
    /// </summary>
    public static ValueList<LoginRule> Choose(IEnumerable<LoginRule> rules, LoginProvider provider, LoginClaims claims)
    {
        LoginRule[] matching = [.. rules.Where(rule => Matches(rule, provider, claims))];
        if (matching.Length == 0)
        {
            return [];
        }

        UserRole highest = matching.Max(static rule => rule.Rights.Role);
        return matching.Where(rule => rule.Rights.Role == highest).ToValueList();
    }

    /// <summary>Joins the scopes of rules that have the same role.</summary>
    public static LoginRights RightsOf(ValueList<LoginRule> rules)
    {
        if (rules.FirstOrDefault(static rule => !rule.Rights.IsScoped) is { } unlimited)
        {
            return unlimited.Rights;
        }

        return new LoginRights(
            rules[0].Rights.Role,
            rules.SelectMany(static rule => rule.Rights.Stacks).Distinct(StringComparer.Ordinal).ToValueList(),
            rules.SelectMany(static rule => rule.Rights.Grants).Distinct(StringComparer.Ordinal).ToValueList()
        )
        {
            Teams = rules.SelectMany(static rule => rule.Rights.Teams).Distinct(StringComparer.Ordinal).ToValueList(),
        };
    }

    private static bool Matches(LoginRule rule, LoginProvider provider, LoginClaims claims) =>
        rule.Provider == provider.Name && rule.Conditions.All(condition => Holds(condition, provider, claims));

    private static bool Holds(LoginCondition condition, LoginProvider provider, LoginClaims claims)
    {
        string claim = condition.ClaimAt(provider);
        return claim == LoginProvider.EmailClaim
            ? claims.All(claim).Any(address => IsMatch(LowerCase(condition.Pattern), LowerCase(address)))
            : claims.All(claim).Any(value => IsMatch(condition.Pattern, value));
    }

    /// <summary>Some other letters would turn into ASCII ones.</summary>
    private static string LowerCase(string text) => Ascii.IsValid(text) ? text.ToLowerInvariant() : text;

    /// <summary>Only * is special. The framework's matcher also treats ? and the backslash so.</summary>
    private static bool IsMatch(string pattern, string value)
    {
        string[] parts = pattern.Split('*');
        if (parts.Length == 1)
        {
            return pattern == value;
        }

        if (!value.StartsWith(parts[0], StringComparison.Ordinal))
        {
            return false;
        }

        ReadOnlySpan<char> rest = value.AsSpan(parts[0].Length);
        foreach (string part in parts[1..^1])
        {
            int start = rest.IndexOf(part, StringComparison.Ordinal);
            if (start < 0)
            {
                return false;
            }

            rest = rest[(start + part.Length)..];
        }

        return rest.EndsWith(parts[^1], StringComparison.Ordinal);
    }
}
