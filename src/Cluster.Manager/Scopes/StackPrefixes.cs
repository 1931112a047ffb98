using System.IO.Enumeration;
using Cluster.Control.Teams;
using Cluster.Model.Identities;
using Cluster.Store;

namespace Cluster.Manager.Scopes;

/// <summary>
/// Tells which stack a name such as <c>shop_db</c> belongs to. Stack names may contain the separator, so
/// <c>shop_test_db</c> fits both <c>shop</c> and <c>shop_test</c>: the longer one has the name, unless
/// <see cref="NameOwners"/> has recorded it for the shorter one. Neither has a name that the shorter one uses without a record.
/// </summary>
internal sealed class StackPrefixes(StoreView store, AccessScope scope)
{
    private const string Separator = "_";

    /// <summary>Case is ignored, because DNS and image names ignore it too.</summary>
    private readonly Lazy<HashSet<string>> _foreign = new(() =>
        store
            .Stacks.Select(static stack => stack.Name)
            .Concat(store.SharedTeams.SelectMany(NameOwners.ReservedBy))
            .Where(name => !scope.Reaches(store, name))
            .ToHashSet(StringComparer.OrdinalIgnoreCase)
    );

    /// <summary>Returns the stack of the scope that an object's name belongs to, or null.</summary>
    public string? OwnerOf(string name) => Choose(PrefixesOf(name), scope.Covers, isUsedBy: null);

    /// <param name="isUsedBy">Whether another stack already uses the name.</param>
    public string? OwnerOfVolume(string name, Func<string, bool> isUsedBy)
    {
        if (NameOwners.Find(store, GrantKind.Volume, name) is not { } owner)
        {
            return Choose(PrefixesOf(name), scope.Covers, isUsedBy);
        }

        return scope.Reaches(store, owner) ? owner : null;
    }

    /// <summary>Whether a repository such as <c>shop-web</c> or <c>shop/web</c> belongs to a stack of the scope.</summary>
    public bool OwnsRepository(string repository, Func<string, bool> isUsedBy) =>
        NameOwners.Find(store, GrantKind.Image, repository) is { } owner
            ? scope.Reaches(store, owner)
            : Choose(NameOwners.PrefixesOf(GrantKind.Image, repository), CoversInAnyCase, isUsedBy) is not null;

    /// <summary>Whether a name such as <c>shop</c> or <c>shop-api</c> belongs to a stack of the scope.</summary>
    public bool OwnsTraefikName(string name) =>
        Choose(NameOwners.PrefixesOf(GrantKind.Image, $"{name}-"), scope.Covers, isUsedBy: null) is not null;

    public bool IsForeignName(string name) => PrefixesOf(name).Any(_foreign.Value.Contains);

    public bool IsForeignRepository(string repository) =>
        NameOwners.PrefixesOf(GrantKind.Image, repository).Any(_foreign.Value.Contains);

    /// <summary>Whether a name that begins with this text could get the prefix of another stack.</summary>
    public bool MayBecomeForeign(string start) =>
        _foreign.Value.Any(stack => (stack + Separator).StartsWith(start, StringComparison.OrdinalIgnoreCase));

    /// <summary>Whether a stack outside the scope could have made the name, even one that no longer exists.</summary>
    public bool IsAmbiguous(string name) => !PrefixesOf(name).All(scope.Covers);

    private static string[] PrefixesOf(string name) => NameOwners.PrefixesOf(GrantKind.Volume, name);

    private string? Choose(string[] prefixes, Func<string, bool> covers, Func<string, bool>? isUsedBy)
    {
        string[] covered = [.. prefixes.Where(covers)];
        if (covered.Length == 0)
        {
            return null;
        }

        // A pattern also covers stacks that were never deployed, and those take no name from one that was.
        string own = covered.LastOrDefault(prefix => store.FindStackByName(prefix) is not null) ?? covered[0];
        bool isTaken = prefixes
            .Where(_foreign.Value.Contains)
            .Any(other => other.Length >= own.Length || isUsedBy?.Invoke(other) == true);
        return isTaken ? null : own;
    }

    private bool CoversInAnyCase(string stack) =>
        scope.Stacks.Any(pattern => FileSystemName.MatchesSimpleExpression(pattern, stack, ignoreCase: true));
}
