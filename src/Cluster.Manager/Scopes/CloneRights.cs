using Cluster.Model.Identities;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Store;

namespace Cluster.Manager.Scopes;

/// <summary>A clone is in a scope only if all that it has copied is too, whoever has made it. Pure.</summary>
internal static class CloneRights
{
    /// <summary>Whether the scope has the stack's name and, for a clone, the originals.</summary>
    public static bool Reaches(this AccessScope scope, StoreView store, string stack)
    {
        if (!scope.Covers(stack))
        {
            return false;
        }

        return store.FindStackByName(stack)?.CloneInfo switch
        {
            null => true,
            { IsFromBackup: true } => false,
            var clone => scope.Covers(clone.Source) && clone.ExternalData.All(data => MayRead(scope, store, data)),
        };
    }

    private static bool MayRead(AccessScope scope, StoreView store, Grant data)
    {
        if (scope.Allows(data.Kind, data.Pattern))
        {
            return true;
        }

        // The copy of another clone's copy would hide whose data it is.
        return store.FindStackByName(OwnerOf(store, data) ?? "") is { CloneInfo: null } owner
            && scope.Covers(owner.Name);
    }

    private static string? OwnerOf(StoreView store, Grant data)
    {
        if (data.Kind == GrantKind.Volume)
        {
            return store
                .Stacks.Select(static stack => stack.Name)
                .Where(name => data.Pattern.StartsWith($"{name}_", StringComparison.Ordinal))
                .MaxBy(static name => name.Length);
        }

        SecretKind kind = data.Kind == GrantKind.Secret ? SecretKind.Secret : SecretKind.Config;
        return store.FindSecretByName(kind, data.Pattern)?.Labels.Get(StackRecord.Label);
    }
}
