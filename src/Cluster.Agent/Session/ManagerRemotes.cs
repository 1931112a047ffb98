namespace Cluster.Agent.Sessions;

/// <summary>
/// Which manager this node calls next, and when: the known ones in turn, after 100 ms, doubled each round, until a round takes 8 s,
/// less a random part. A new leader waits for 15 s before it takes a node for lost, and it may be the only one that answers. One caller at a time.
/// </summary>
public sealed class ManagerRing
{
    /// <summary>More than a cluster can have; a longer list is cut.</summary>
    public const int Limit = 64;

    /// <summary>For connection, call and welcome together.</summary>
    public static readonly TimeSpan WelcomePatience = TimeSpan.FromSeconds(5);

    /// <summary>A session that ends sooner counts as a failed attempt, so that a broken manager is not called in a tight loop.</summary>
    private static readonly TimeSpan ShortSession = TimeSpan.FromSeconds(8);

    private static readonly TimeSpan FirstDelay = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan LongestRound = TimeSpan.FromSeconds(8);

    private readonly Random _random;
    private int _next;
    private int _failures;
    private int _refusals;

    public ManagerRing(ValueList<string> addresses, Random random)
    {
        if (addresses.IsEmpty) throw new ArgumentException("at least one manager must be known", nameof(addresses));
        _random = random;
        Addresses = Cut(addresses);
        _next = random.Next(Addresses.Count); // nodes that start together spread over the managers
    }

    public ValueList<string> Addresses { get; private set; }

    public string Current => Addresses[_next];

    /// <summary>An empty list is ignored: an agent that knows no manager is lost. True: the list is another one.</summary>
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

    /// <summary>Moves on to the next manager and says how long to wait before trying it.</summary>
    public TimeSpan Failed()
    {
        _refusals = 0;
        return MoveOn();
    }

    /// <summary>The same when the manager says that this node is not the cluster's. Null: all of them do, one after the other.</summary>
    public TimeSpan? Refused() => ++_refusals >= Addresses.Count ? null : MoveOn();

    /// <summary>The same when a session has ended.</summary>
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
