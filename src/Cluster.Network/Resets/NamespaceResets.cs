using Cluster.Network.Rules;

namespace Cluster.Network.Resets;

/// <summary>The resets that are under way in one network namespace. The calling thread must be in it.</summary>
internal sealed class NamespaceResets
{
    /// <summary>A challenge, its answer or the reset may be lost, and TCP limits the rate of its answers.</summary>
    public const int Challenges = 3;

    private readonly Dictionary<Connection, int> _challengesSent = [];

    public bool AreUnderWay => _challengesSent.Count > 0;

    public void Begin(IReadOnlyCollection<Connection> connections)
    {
        if (connections.Count == 0)
            return;
        Nftables.Apply(ResetRules.Render(connections));
        foreach (Connection connection in connections)
            _challengesSent[connection] = 1;
        Challenge.Send(connections);
    }

    /// <summary>Repeats the challenges, and removes the rules a tick after the last one.</summary>
    public void Tick()
    {
        if (!AreUnderWay)
            return;
        foreach ((Connection connection, int sent) in _challengesSent.ToList())
        {
            if (sent == Challenges)
                _challengesSent.Remove(connection);
            else
                _challengesSent[connection] = sent + 1;
        }

        if (AreUnderWay)
            Challenge.Send(_challengesSent.Keys);
        else
            Clear();
    }

    /// <summary>Also removes the rules of a previous process.</summary>
    public void Clear()
    {
        _challengesSent.Clear();
        if (Nftables.Tables().Contains(ResetRules.Table))
            Nftables.Apply(ResetRules.Removal);
    }
}
