namespace Cluster.Agent.Session;

/// <summary>
/// Chooses which manager this node dials next, and when. The known managers are tried in turn, with a delay that starts
/// at 100 ms and doubles each round until a round takes 8 s, minus jitter. The cap matters because a new leader marks a
/// node down after 15 s, and may be the only manager that answers. One caller at a time.
/// </summary>
public sealed class ManagerRemotes
{
    /// <summary>More managers than a cluster can have; a longer list is truncated.</summary>
    public const int Limit = 64;

    /// <summary>The total timeout for connecting, calling and receiving the welcome.</summary>
    public static readonly TimeSpan WelcomeTimeout = TimeSpan.FromSeconds(5);

    /// <summary>A session that ends sooner counts as a failed attempt, so that a broken manager is not called in a tight loop.</summary>
    private static readonly TimeSpan ShortSession = TimeSpan.FromSeconds(8);

    private static readonly TimeSpan FirstDelay = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan LongestRound = TimeSpan.FromSeconds(8);

    private readonly Random _random;
    private int _next;
    private int _failures;
    private int _refusals;

    public ManagerRemotes(ValueList<string> addresses, Random random)
    {
        if (addresses.IsEmpty) throw new ArgumentException("at least one manager must be known", nameof(addresses));
        _random = random;
        Addresses = Cut(addresses);
        _next = random.Next(Addresses.Count); // nodes that start together spread over the managers
    }

    public ValueList<string> Addresses { get; private set; }

    public string Current => Addresses[_next];

    /// <summary>
    /// Replaces the list, and returns whether it changed. An empty list is ignored: without a manager the agent could
    /// never reconnect.
    /// </summary>
    public bool Update(ValueList<string> addresses)
    {
        if (addresses.IsEmpty) return false;
        string current = Current;
        ValueList<string> cut = Cut(addresses);
        if (cut == Addresses) return false;
        Addresses = cut;
        _next = Math.Max(0, cut.Items.IndexOf(current));
        return true;
    }

    /// <summary>Moves on to the next manager, and returns how long to wait before trying it.</summary>
    public TimeSpan Failed()
    {
        _refusals = 0;
        return MoveOn();
    }

    /// <summary>
    /// Like <see cref="Failed"/>, when the manager rejects this node as unknown. Returns null once all managers have
    /// done so in a row.
    /// </summary>
    public TimeSpan? Refused() => ++_refusals >= Addresses.Count ? null : MoveOn();

    /// <summary>Like <see cref="Failed"/>, when a session has ended.</summary>
    public TimeSpan Ended(TimeSpan lasted)
    {
        if (lasted >= ShortSession) _failures = 0;
        return Failed();
    }

    private TimeSpan MoveOn()
    {
        int round = Math.Min(_failures / Addresses.Count, 16);
        _failures++;
        _next = (_next + 1) % Addresses.Count;
        TimeSpan delay = FirstDelay * (1 << round), longest = LongestRound / Addresses.Count;
        return (delay < longest ? delay : longest) * (0.5 + _random.NextDouble() / 2);
    }

    private static ValueList<string> Cut(ValueList<string> addresses) => addresses.Distinct(StringComparer.Ordinal).Take(Limit).ToValueList();
}
