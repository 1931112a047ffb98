namespace Cluster.Model.Login;

/// <summary>
/// Refuses rules that strangers could meet. Every customer of a public issuer gets tokens from it, with any audience,
/// branch or display name. So a rule needs an anchor: a condition that names an account or something that one owns.
/// </summary>
internal static class RuleAnchors
{
    /// <summary>The claims of GitHub, GitLab, Forgejo, Buildkite and CircleCI that name a job's owner.</summary>
    private static readonly string[] OwnerClaims =
    [
        "repository",
        "repository_id",
        "repository_owner",
        "repository_owner_id",
        "project_path",
        "project_id",
        "namespace_path",
        "namespace_id",
        "organization_slug",
        "organization_id",
        "oidc.circleci.com/project-id",
        "sub",
    ];

    /// <summary>Anybody can register at these, and only the listed claims and the groups are out of a user's hands.</summary>
    private static readonly string[] PublicIssuers = ["accounts.google.com", "gitlab.com", "codeberg.org"];

    private static readonly string[] AccountClaims = ["sub", "hd"];

    /// <summary>These are the same for many users, or are chosen by the user.</summary>
    private static readonly string[] CommonClaims =
    [
        "iss",
        "aud",
        "azp",
        "acr",
        "amr",
        "typ",
        "ver",
        "email_verified",
        "name",
        "given_name",
        "family_name",
        "nickname",
        "address",
        "locale",
        "zoneinfo",
    ];

    private static readonly string[] PublicMailDomains =
    [
        "gmail.com",
        "googlemail.com",
        "outlook.com",
        "hotmail.com",
        "live.com",
        "yahoo.com",
        "icloud.com",
        "proton.me",
        "protonmail.com",
        "gmx.de",
        "gmx.net",
        "web.de",
    ];

    /// <summary>Returns null if the rule has an anchor.</summary>
    public static string? WhyTooWide(LoginRule rule, LoginProvider provider)
    {
        if (rule.Conditions.Any(condition => IsAnchor(condition, provider)))
        {
            return null;
        }

        return provider.IsForPeople
            ? $"the rule could admit anybody with an account at {provider.Issuer}: add a condition for one group, one "
                + "email address, your own email domain, or a claim such as hd or sub"
            : $"the rule could admit the jobs of every customer of {provider.Issuer}: add a condition such as "
                + $"repository=OWNER/NAME or project_path=GROUP/*, on one of {string.Join(", ", OwnerClaims)}";
    }

    /// <summary>Whether anybody can register at the provider.</summary>
    public static bool IsPublic(LoginProvider provider) => PublicIssuers.Contains(new Uri(provider.Issuer).Host);

    private static bool IsAnchor(LoginCondition condition, LoginProvider provider)
    {
        string claim = condition.ClaimAt(provider);
        if (!provider.IsForPeople)
        {
            return OwnerClaims.Contains(claim) && HasFixedOwner(condition.Pattern);
        }

        if (claim == LoginProvider.EmailClaim)
        {
            return IsOwnAddress(condition.Pattern);
        }

        string outermost = claim.Split('.')[0];
        bool isAssigned = IsPublic(provider) ? AccountClaims.Contains(claim) : !CommonClaims.Contains(outermost);
        return (isAssigned || claim == provider.GroupsClaim) && HasFixedOwner(condition.Pattern);
    }

    /// <summary><c>acme/*</c> has one, but <c>acme*</c> also matches a stranger's <c>acme-two</c>.</summary>
    private static bool HasFixedOwner(string pattern)
    {
        int star = pattern.IndexOf('*', StringComparison.Ordinal);
        return star < 0 || pattern[..star].TrimStart('/').Contains('/', StringComparison.Ordinal);
    }

    private static bool IsOwnAddress(string pattern)
    {
        if (pattern.Split('@') is not [string user, string domain] || domain.Contains('*', StringComparison.Ordinal))
        {
            return false;
        }

        return !user.Contains('*', StringComparison.Ordinal)
            || !PublicMailDomains.Contains(domain, StringComparer.OrdinalIgnoreCase);
    }
}
