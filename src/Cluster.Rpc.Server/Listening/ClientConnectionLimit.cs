namespace Cluster.Rpc.Server.Listening;

/// <summary>How many connections are open with each certificate, so that nobody takes all there are. Any thread.</summary>
public sealed class GuestBook
{
    /// <summary>Boards have one open for each thing that they follow.</summary>
    public const int MaxEach = 50;

    private readonly Dictionary<string, int> _open = new(StringComparer.Ordinal);

    /// <returns>False: there are too many. Otherwise <see cref="Leave"/> is to follow.</returns>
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
