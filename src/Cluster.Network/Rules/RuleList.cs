namespace Cluster.Network.Rules;

/// <summary>
/// Lists the tables and device chains of the calling thread's network namespace, which must always be the same one. The
/// list is read again only when the rules have changed.
/// </summary>
internal sealed class RuleList
{
    private uint _version;
    private string[] _rules = [];

    /// <summary>Returns the names as <see cref="Nftables.Tables()"/> and <see cref="Nftables.Chains"/> do.</summary>
    public IReadOnlyList<string> Read()
    {
        using NetfilterSocket rules = new();
        uint version = rules.Version; // first: what changes meanwhile is seen the next time
        if (version != _version) (_rules, _version) = ([.. Nftables.Tables(), .. Nftables.Chains("netdev")], version);
        return _rules;
    }
}
