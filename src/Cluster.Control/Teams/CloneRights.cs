using Cluster.Model.Identities;

namespace Cluster.Control.Teams;

/// <summary>A clone is in a scope only if all that it has copied is too, whoever has made it. Pure.</summary>
public static class CloneRights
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
            return NameOwners.Find(store, GrantKind.Volume, data.Pattern)
                ?? NameOwners
                    .PrefixesOf(GrantKind.Volume, data.Pattern)
                    .LastOrDefault(name => store.FindStackByName(name) is not null);
        }

        SecretKind kind = data.Kind == GrantKind.Secret ? SecretKind.Secret : SecretKind.Config;
        return store.FindSecretByName(kind, data.Pattern)?.Labels.Get(StackRecord.Label);
    }
}
