namespace Cluster.Agent.Tasks;

/// <summary>
/// The contents of the secrets and configs that this node's tasks use, as sent by the managers. They are kept only in
/// memory: after a restart they must be resent before a new container can use them.
/// </summary>
internal sealed class SecretStore
{
    private readonly SortedDictionary<SecretId, (SecretContent Content, long Number)> _secrets = [];
    private long _last;
    private bool _isChanged;

    /// <summary>The secrets that are for the node's proxy.</summary>
    public IReadOnlyList<SecretContent> OfSites =>
        [.. _secrets.Values.Select(static file => file.Content).Where(static content => content.SiteName.Length > 0)];

    /// <returns>Whether an earlier content was replaced.</returns>
    public bool Put(SecretId id, SecretContent content)
    {
        bool isReplaced = _secrets.ContainsKey(id);
        _secrets[id] = (content, ++_last);
        _isChanged = true;
        return isReplaced;
    }

    /// <returns>Whether the secret or config was present.</returns>
    public bool Remove(SecretId id) => _secrets.Remove(id);

    /// <summary>Returns whether any content has arrived since the last call.</summary>
    public bool TakeChanged()
    {
        bool isChanged = _isChanged;
        _isChanged = false;
        return isChanged;
    }

    /// <summary>Returns the first reference whose content has not arrived, or null if all have.</summary>
    public SecretReference? FindMissing(ValueList<SecretReference> references)
    {
        foreach (SecretReference reference in references)
        {
            if (!_secrets.ContainsKey(reference.Id)) return reference;
        }

        return null;
    }

    /// <summary>
    /// Returns the arrival number of the newest hot-reloadable content among the references, or 0 if there is none.
    /// </summary>
    public long NewestRefresh(ValueList<SecretReference> references)
    {
        long newest = 0;
        foreach (SecretReference reference in references)
        {
            if (_secrets.TryGetValue(reference.Id, out (SecretContent Content, long Number) file) && file.Content.Refresh is not null)
                newest = Math.Max(newest, file.Number);
        }

        return newest;
    }

    /// <summary>The content must be present.</summary>
    public SecretContent Get(SecretId id) => _secrets[id].Content;
}
