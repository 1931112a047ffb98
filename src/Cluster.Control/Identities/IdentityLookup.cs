using Cluster.Model.Identities;

namespace Cluster.Control.Identities;

/// <summary>Finds the identity that a user means.</summary>
public static class IdentityLookup
{
    /// <param name="view">The state.</param>
    /// <param name="id">An id, or a prefix of one.</param>
    public static Result<IdentityRecord> Find(StoreView view, string id)
    {
        if (id.Length == 0)
        {
            return ClusterError.Invalid("identity_id: missing");
        }

        if (IdentityId.TryParse(id, out IdentityId whole) && view.GetIdentity(whole) is { } exact)
        {
            return exact;
        }

        List<IdentityRecord> found =
        [
            .. view.Identities.Where(record => record.Id.ToString().StartsWith(id, StringComparison.Ordinal)).Take(2),
        ];
        if (found.Count == 1)
        {
            return found[0];
        }

        return found.Count == 0
            ? ClusterError.NotFound($"no identity has the id '{id}': 'cluster cert ls' lists them")
            : ClusterError.Invalid($"several identities have an id that begins with '{id}': give more of it");
    }
}
