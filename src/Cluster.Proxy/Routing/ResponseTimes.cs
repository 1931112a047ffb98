using Microsoft.AspNetCore.Http;

namespace Cluster.Proxy.Routing;

/// <summary>
/// Tells a request that timed out from a long poll that its visitor cancelled. Both end with a client that leaves before
/// the response, so this remembers how long a service takes for each kind of request. Thread-safe.
/// </summary>
internal sealed class ResponseTimes
{
    private const int Size = 512;

    /// <summary>A long poll is answered at once when there is news, so one quick response proves nothing.</summary>
    private const int MinResponses = 3;

    private const int SlowerBy = 2;

    /// <summary>The share by which each quicker response shortens the time, so that one slow response is forgotten.</summary>
    private const double Decay = 0.98;

    private readonly Lock _lock = new();

    /// <summary>By the hash of the kind. A collision replaces the entry.</summary>
    private Entry[]? _entries;

    /// <param name="time">Until the head of the response.</param>
    public void Add(HttpRequest request, TimeSpan time)
    {
        int kind = KindOf(request);
        lock (_lock)
        {
            ref Entry entry = ref EntryOf(kind);
            Entry known = entry.Kind == kind ? entry : default;
            entry = new(
                kind,
                Math.Min(known.Responses + 1, MinResponses),
                (float)Math.Max(time.TotalSeconds, known.LongestSeconds * Decay)
            );
        }
    }

    /// <summary>Returns the time after which a response to such a request is unusually late. Zero if none is known.</summary>
    public TimeSpan LimitFor(HttpRequest request) => TimeSpan.FromSeconds(SlowerBy * Find(request).LongestSeconds);

    /// <summary>Whether a client that left after this time had reason to expect a response.</summary>
    public bool IsOverdue(HttpRequest request, TimeSpan waited)
    {
        Entry known = Find(request);
        bool isUnusual = waited.TotalSeconds > SlowerBy * known.LongestSeconds;
        return isUnusual && (known.Responses >= MinResponses || IsPage(request));
    }

    /// <summary>Nobody polls for a page, so it counts also if the service has never responded.</summary>
    private static bool IsPage(HttpRequest request) =>
        (request.Path == "/" && !request.QueryString.HasValue)
        || request.Headers.Accept.ToString().StartsWith("text/html", StringComparison.Ordinal);

    /// <summary>Hashes the method, the path without digits and the names of the parameters, which one may ask to wait by.</summary>
    private static int KindOf(HttpRequest request)
    {
        HashCode hash = default;
        hash.Add(request.Method);
        foreach (char character in request.Path.Value ?? "")
        {
            if (!char.IsAsciiDigit(character))
            {
                hash.Add(character);
            }
        }

        ReadOnlySpan<char> query = request.QueryString.Value;
        foreach (Range parameter in query.Split('&'))
        {
            int end = query[parameter].IndexOf('=');
            hash.Add(string.GetHashCode(query[parameter][..Math.Max(end, 0)], StringComparison.Ordinal));
        }

        return hash.ToHashCode();
    }

    private Entry Find(HttpRequest request)
    {
        int kind = KindOf(request);
        lock (_lock)
        {
            return EntryOf(kind).Kind == kind ? EntryOf(kind) : default;
        }
    }

    private ref Entry EntryOf(int kind) => ref (_entries ??= new Entry[Size])[(uint)kind % Size];

    private readonly record struct Entry(int Kind, int Responses, float LongestSeconds);
}
