using System.Text.RegularExpressions;
using Cluster.Control.Api;
using Cluster.Model.Identities;
using Cluster.Model.Parsing;
using Cluster.Model.Validation;

namespace Cluster.Control.Teams;

/// <summary>
/// Records the owner of each volume and image whose name fits several stacks: <c>shop_test_data</c> stays with <c>shop</c>,
/// which has used it, when <c>shop_test</c> appears. Any other name can belong to only one stack.
/// </summary>
public static partial class NameOwners
{
    private const string AnySlot = "*";

    /// <summary>Returns the stacks that could have an object of this name, shortest first.</summary>
    public static string[] PrefixesOf(GrantKind kind, string name)
    {
        string separators = kind == GrantKind.Image ? "-_/" : "_";
        return
        [
            .. Enumerable
                .Range(0, Math.Min(name.Length, SpecLimits.MaxName + 1))
                .Where(index => separators.Contains(name[index], StringComparison.Ordinal))
                .Select(index => name[..index])
                .Where(TextRules.IsDnsLabel),
        ];
    }

    /// <summary>The stacks that a team names exactly keep their names from shorter stacks before they are deployed.</summary>
    public static IEnumerable<string> ReservedBy(TeamRecord team) => team.Scope.Stacks.Where(TextRules.IsDnsLabel);

    /// <summary>Returns the recorded stack of a volume or an image repository, or null.</summary>
    public static string? Find(StoreView view, GrantKind kind, string name)
    {
        string stem = name.TrimEnd("0123456789".ToCharArray());
        bool mayHaveSlot = kind == GrantKind.Volume && stem.Length < name.Length;
        NameOwner? owner = view.GetNameOwner(kind, name)
            ?? (mayHaveSlot ? view.GetNameOwner(kind, stem + AnySlot) : null);
        return owner?.Stack;
    }

    /// <summary>
    /// Returns the name under which the volumes of a mount are recorded: those of all slots share one. Null for other
    /// placeholders, whose values could make any name of a longer stack.
    /// </summary>
    public static string? NameOf(string source)
    {
        string name = FinalSlot().Replace(source, AnySlot);
        return name.Contains(TextRules.Placeholder, StringComparison.Ordinal) ? null : name;
    }

    /// <summary>Records the names of the services that a command has written or removed.</summary>
    internal static void Record(WorkingTransaction transaction)
    {
        Change[] changes = [.. transaction.Changes];
        string[] added = [.. changes.SelectMany(one => NewStacksOf(transaction, one)).Distinct()];

        // The services of an earlier release have no records yet.
        IEnumerable<ServiceRecord> ofShorterStacks = added
            .SelectMany(static stack => PrefixesOf(GrantKind.Image, stack))
            .SelectMany(stack => StackMembers.ServicesOf(transaction, stack));
        IEnumerable<ServiceRecord> written = changes
            .Where(static change => SpecOf(change.Before) != SpecOf(change.After))
            .SelectMany(static change => new[] { change.Before, change.After })
            .OfType<ServiceRecord>();
        foreach (ServiceRecord service in ofShorterStacks.Concat(written).ToList())
        {
            if (StackMembers.StackOf(service) is not { } stack)
            {
                continue;
            }

            foreach (Grant name in NamesOf(service.Spec).Where(name => IsClaimable(transaction, name, stack, added)))
            {
                transaction.Put(new NameOwner(OwnedName.Of(name.Kind, name.Pattern), stack));
            }
        }

        if (added.Length > 0)
        {
            ForgetUnused(transaction, added);
        }
    }

    private static ServiceSpec? SpecOf(object? row) =>
        row is ServiceRecord { Removing: false } service ? service.Spec : null;

    /// <summary>Docker's clients deploy a stack service by service, and its record follows later.</summary>
    private static IEnumerable<string> NewStacksOf(StoreView view, Change change) =>
        change switch
        {
            { Before: null, After: StackRecord stack } => [stack.Name],
            { After: TeamRecord { IsPersonal: false } team } => ReservedBy(team)
                .Where(name => view.FindStackByName(name) is null),
            { Before: null, After: { } row } when StackMembers.StackOf(row) is { } name => view.FindStackByName(name)
                is null
                ? [name]
                : [],
            _ => [],
        };

    /// <summary>Whether the name is the stack's so far. A stack may also use the objects of others, by a grant.</summary>
    private static bool IsClaimable(StoreView view, Grant name, string stack, string[] added)
    {
        string[] prefixes = PrefixesOf(name.Kind, name.Pattern);
        string[] longer = [.. prefixes.Where(prefix => prefix.Length > stack.Length)];

        // A shorter stack never gets an image of a longer one, but it may have left a volume.
        bool isAmbiguous = name.Kind == GrantKind.Volume ? prefixes.Length > 1 : longer.Length > 0;
        return prefixes.Contains(stack, StringComparer.OrdinalIgnoreCase)
            && isAmbiguous
            && Find(view, name.Kind, name.Pattern) is null
            && longer.Except(added).All(other => view.FindStackByName(other) is null);
    }

    /// <summary>A record outlives its stack for as long as a node has the object, or may have it.</summary>
    private static void ForgetUnused(WorkingTransaction transaction, string[] added)
    {
        NameOwner[] orphans =
        [
            .. transaction.NameOwners.Where(one =>
                transaction.FindStackByName(one.Stack) is null && !added.Contains(one.Stack)
            ),
        ];
        NodeDescription[] nodes = [.. transaction.Nodes.Select(static node => node.Description)];
        if (orphans.Length == 0 || nodes.Any(static node => node.MayHaveUnlisted("~")))
        {
            return;
        }

        string[] held =
        [
            .. nodes
                .SelectMany(static node => node.Inventory.Names)
                .Select(static name => OwnedName.Of(GrantKind.Volume, name).Text),
            .. nodes.SelectMany(static node => RepositoriesOf(node.Images)).Select(static image => $"{image}"),
        ];
        foreach (NameOwner orphan in orphans)
        {
            if (!held.Any(name => name.StartsWith(orphan.Key.Text.TrimEnd('*'), StringComparison.Ordinal)))
            {
                transaction.Delete(orphan);
            }
        }
    }

    private static IEnumerable<Grant> NamesOf(ServiceSpec spec)
    {
        // An external volume may be what an earlier stack of a longer name has left.
        IEnumerable<Grant> volumes =
            from mount in spec.Container.Mounts
            where mount is { Type: MountType.Volume, IsExternal: false }
            let name = NameOf(mount.Source)
            where name is not null
            select new Grant(GrantKind.Volume, name);
        return volumes.Concat(RepositoriesOf(spec.Container.Images()));
    }

    private static IEnumerable<Grant> RepositoriesOf(IEnumerable<string> references) =>
        from text in references
        let image = ImageReference.Parse(text)
        where image is { IsOk: true, Value.IsDockers: true }
        select new Grant(GrantKind.Image, image.Value.FamiliarName);

    [GeneratedRegex(@"(?<![0-9])\{\{ *\.Task\.Slot *\}\}\z")]
    private static partial Regex FinalSlot();
}
