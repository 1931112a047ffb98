using Cluster.Model.Validation;

namespace Cluster.Model.Identities;

/// <summary>
/// What a scoped identity may reach: the stacks whose names match, and whatever an administrator has granted outside
/// them. In patterns, <c>*</c> matches any characters.
/// </summary>
public sealed record AccessScope
{
    public const int MaxStacks = 64;
    public const int MaxGrants = 128;

    /// <summary>Covers no stack and allows nothing.</summary>
    public static readonly AccessScope Nothing = new();

    /// <summary>Patterns of stack names.</summary>
    public ValueList<string> Stacks { get; init; } = [];

    public ValueList<Grant> Grants { get; init; } = [];

    /// <summary>Returns a valid scope, sorted and without duplicates.</summary>
    /// <param name="stacks">At least one pattern.</param>
    /// <param name="grants">As <see cref="Grant.Parse"/> reads them.</param>
    public static Result<AccessScope> Parse(IEnumerable<string> stacks, IEnumerable<string> grants)
    {
        List<Grant> parsed = [];
        foreach (string text in grants)
        {
            Result<Grant> grant = Grant.Parse(text);
            if (grant.Error is { } invalid)
            {
                return invalid;
            }

            parsed.Add(grant.Value);
        }

        AccessScope scope = Sorted(stacks, parsed);
        return scope.Validate() is { } error ? error : scope;
    }

    /// <summary>Returns null if the scope is valid.</summary>
    public ClusterError? Validate()
    {
        if (Stacks.IsEmpty)
        {
            return ClusterError.Invalid("stack: a scope needs at least one stack pattern, such as 'staging*'");
        }

        if (Stacks.Count > MaxStacks || Grants.Count > MaxGrants)
        {
            return ClusterError.Invalid($"a scope can have at most {MaxStacks} stack patterns and {MaxGrants} grants");
        }

        if (Stacks.FirstOrDefault(static pattern => !TextRules.IsObjectName(pattern.Replace('*', 'x'))) is { } unfit)
        {
            return ClusterError.Invalid(
                $"stack: '{unfit}' is not a pattern of stack names; you can use {TextRules.ObjectNameForm}, "
                    + "and '*' for any characters"
            );
        }

        return Grants.Select(static grant => grant.Validate()).FirstOrDefault(static error => error is not null);
    }

    /// <summary>Whether the stack is in the scope. An empty name, which means no stack, never is.</summary>
    public bool Covers(string stack) => Stacks.Any(pattern => Grant.Matches(pattern, stack));

    /// <summary>Whether a grant allows the object. What belongs to a covered stack needs no grant.</summary>
    /// <param name="kind">The kind of the object.</param>
    /// <param name="name">Its name, path or port number. Empty for <see cref="GrantKind.Host"/>.</param>
    public bool Allows(GrantKind kind, string name = "") => Grants.Any(grant => grant.Allows(kind, name));

    /// <summary>Whether this scope allows everything that the other does. In doubt, it answers false.</summary>
    public bool Contains(AccessScope other) =>
        other.Stacks.All(Covers) && other.Grants.All(grant => Allows(grant.Kind, grant.Pattern));

    public bool SharesStacksWith(AccessScope other) => other.Stacks.Any(Covers) || Stacks.Any(other.Covers);

    /// <summary>Returns what any of the scopes allows.</summary>
    public static AccessScope Union(IReadOnlyList<AccessScope> scopes) =>
        scopes is [var only]
            ? only
            : Sorted(scopes.SelectMany(static one => one.Stacks), scopes.SelectMany(static one => one.Grants));

    /// <summary>Whether managers below <see cref="FeatureLevels.Fourth"/> could not read it.</summary>
    public bool NeedsFourthLevel() =>
        Grants.Any(static grant => grant.Kind is GrantKind.Priority or GrantKind.NodeAccess);

    public override string ToString() =>
        string.Join(
            ", ",
            Stacks.Select(static stack => $"stack:{stack}").Concat(Grants.Select(static one => $"{one}"))
        );

    private static AccessScope Sorted(IEnumerable<string> stacks, IEnumerable<Grant> grants) =>
        new()
        {
            Stacks = [.. stacks.Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal)],
            Grants = [.. grants.Distinct().OrderBy(static grant => grant.ToString(), StringComparer.Ordinal)],
        };
}
