using Cluster.Control.Api;
using Cluster.Model.Identities;
using Cluster.Model.Parsing;
using Cluster.Model.Validation;

namespace Cluster.Control.Teams;

/// <summary>
/// When a stack such as <c>shop_test</c> appears, records the volumes and images that <c>shop</c> already uses under
/// names that would fit the new stack better.
/// </summary>
public static class NameOwners
{
    /// <summary>What follows the name of a stack in the names of its objects.</summary>
    public static string SeparatorsOf(GrantKind kind) => kind == GrantKind.Image ? "-_/" : "_";

    internal static void Record(WorkingTransaction transaction)
    {
        foreach (
            string added in transaction
                .Changes.Select(one => NewStackOf(transaction, one))
                .OfType<string>()
                .Distinct()
                .ToList()
        )
        {
            string[] shorter =
            [
                .. transaction
                    .Stacks.Select(static stack => stack.Name)
                    .Where(name => Fits(GrantKind.Image, added, name)),
            ];
            foreach (string stack in shorter)
            {
                List<Grant> used =
                [
                    .. StackMembers.ServicesOf(transaction, stack).SelectMany(static one => NamesOf(one.Spec)),
                ];
                foreach (
                    Grant name in used.Where(one =>
                        Fits(one.Kind, one.Pattern, added) && IsOnlyOf(transaction, one, stack, added)
                    )
                )
                {
                    transaction.Put(new NameOwner(OwnedName.Of(name.Kind, name.Pattern), stack));
                }
            }
        }
    }

    /// <summary>Docker's clients deploy a stack service by service, and its record follows later.</summary>
    private static string? NewStackOf(StoreView view, Change change) =>
        change switch
        {
            { Before: null, After: StackRecord stack } => stack.Name,
            { Before: null, After: { } row } when LabelsOf(row)?.Get(StackRecord.Label) is { } name =>
                view.FindStackByName(name) is null ? name : null,
            _ => null,
        };

    private static Labels? LabelsOf(object row) =>
        row switch
        {
            ServiceRecord service => service.Spec.Labels,
            NetworkRecord network => network.Spec.Labels,
            SecretRecord file => file.Labels,
            _ => null,
        };

    /// <summary>Whether the name was the stack's until now. A stack may also use the objects of others, by a grant.</summary>
    private static bool IsOnlyOf(StoreView view, Grant name, string stack, string added) =>
        Fits(name.Kind, name.Pattern, stack)
        && view.GetNameOwner(name.Kind, name.Pattern) is null
        && !view.Stacks.Any(other =>
            other.Name != added && other.Name.Length > stack.Length && Fits(name.Kind, name.Pattern, other.Name)
        );

    private static bool Fits(GrantKind kind, string name, string stack) =>
        name.Length > stack.Length
        && name.StartsWith(stack, StringComparison.OrdinalIgnoreCase)
        && SeparatorsOf(kind).Contains(name[stack.Length], StringComparison.Ordinal);

    private static IEnumerable<Grant> NamesOf(ServiceSpec spec)
    {
        // An external volume may be what an earlier stack of the new name has left.
        IEnumerable<Grant> volumes =
            from mount in spec.Container.Mounts
            where mount is { Type: MountType.Volume, IsExternal: false }
            where !mount.Source.Contains(TextRules.Placeholder, StringComparison.Ordinal)
            select new Grant(GrantKind.Volume, mount.Source);
        IEnumerable<Grant> images =
            from text in spec.Container.Images()
            let image = ImageReference.Parse(text)
            where image is { IsOk: true, Value.IsDockers: true }
            select new Grant(GrantKind.Image, image.Value.FamiliarName);
        return volumes.Concat(images);
    }
}
