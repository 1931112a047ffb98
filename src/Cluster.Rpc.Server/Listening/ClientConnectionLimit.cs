namespace Cluster.Rpc.Server.Listening;

/// <summary>
/// Limits the open connections per certificate, so that one client cannot take them all. Safe on any thread.
/// </summary>
public sealed class ClientConnectionLimit
{
    /// <summary>A dashboard keeps one connection open for each thing that it follows.</summary>
    public const int MaxEach = 50;

    private readonly Dictionary<string, int> _open = new(StringComparer.Ordinal);

    /// <returns>False if there are too many connections. Otherwise <see cref="Leave"/> must follow.</returns>
    public bool TryEnter(string thumbprint)
    {
        lock (_open)
        {
            int open = _open.GetValueOrDefault(thumbprint);
            if (open == MaxEach) return false;
            _open[thumbprint] = open + 1;
            return true;
        }
    }

    public void Leave(string thumbprint)
    {
        lock (_open)
            if (--_open[thumbprint] == 0) _open.Remove(thumbprint);
    }
}
