namespace Cluster.Model.Problems;

/// <summary>
/// Something that is wrong with the cluster. Only the leader's problem loop writes it: when the problem begins, ends or
/// changes in substance. The record exists exactly while the problem does. Stored from
/// <see cref="FeatureLevels.Third"/> on.
/// </summary>
public sealed record ProblemRecord
{
    /// <summary>See <see cref="IdOf"/>. A problem that returns has the same id, and another <see cref="Since"/>.</summary>
    public required string Id { get; init; }

    /// <summary>One of <see cref="ProblemKinds"/>.</summary>
    public required string Kind { get; init; }

    public ProblemSeverity Severity { get; init; }

    public required ProblemSubject Subject { get; init; }

    /// <summary>The name of the stack that the subject belongs to, or empty.</summary>
    public string Stack { get; init; } = "";

    /// <summary>When the leader first noticed the condition.</summary>
    public ClusterTime Since { get; init; }

    /// <summary>One line that names the subject, such as "node w1 is down".</summary>
    public string Summary { get; init; } = "";

    /// <summary>What is known of the cause, in one line. It may quote errors of users' programs.</summary>
    public string Reason { get; init; } = "";

    /// <summary>A command line that shows more or helps, and that can be pasted.</summary>
    public string NextCommand { get; init; } = "";

    /// <summary>
    /// The id of the problem that this one follows from, or empty. That problem has no cause itself. When it ends
    /// first, this one is expected for a while, and counts on its own only if it outlasts that.
    /// </summary>
    public string CausedBy { get; init; } = "";

    /// <summary>When an expected condition becomes a problem, unless it has ended. None once it is a problem.</summary>
    public ClusterTime ExpectedUntil { get; init; }

    /// <summary>
    /// Whether the condition is no problem for now, as during a reboot. The leader rewrites the record when that
    /// ends, so readers need no clock.
    /// </summary>
    public bool IsExpected => !ExpectedUntil.IsNone;

    /// <summary>Whether somebody should hear of it: it is neither expected nor a consequence.</summary>
    public bool IsRoot => !IsExpected && CausedBy.Length == 0;

    public static string IdOf(string kind, string subjectId) => $"{kind}/{subjectId}";
}

/// <summary>The numbers are stored and sent.</summary>
public enum ProblemSeverity
{
    /// <summary>Things still work, but need attention.</summary>
    Warning = 1,

    /// <summary>Something is out of service, or data is at risk.</summary>
    Critical = 2,
}

/// <summary>The object that has a problem.</summary>
/// <param name="Kind">One of the constants.</param>
/// <param name="Id">The object's id. For a route, its host.</param>
public sealed record ProblemSubject(string Kind, string Id, string Name)
{
    public const string WholeCluster = "cluster";
    public const string Managers = "managers";
    public const string Node = "node";
    public const string Service = "service";
    public const string Stack = "stack";
    public const string Volume = "volume";
    public const string Route = "route";
}

/// <summary>The key of a <see cref="ProblemRecord"/> in the store.</summary>
public readonly record struct ProblemKey(string Id) : IComparable<ProblemKey>
{
    public static bool operator <(ProblemKey left, ProblemKey right) => left.CompareTo(right) < 0;

    public static bool operator <=(ProblemKey left, ProblemKey right) => left.CompareTo(right) <= 0;

    public static bool operator >(ProblemKey left, ProblemKey right) => left.CompareTo(right) > 0;

    public static bool operator >=(ProblemKey left, ProblemKey right) => left.CompareTo(right) >= 0;

    public int CompareTo(ProblemKey other) => string.CompareOrdinal(Id, other.Id);
}
