using System.Collections.Concurrent;
using System.Globalization;
using System.Net.Http.Headers;
using Cluster.Proxy.Http;
using Cluster.Proxy.Routing;
using Microsoft.AspNetCore.Http;

namespace Cluster.Proxy.Edge;

/// <summary>
/// Asks the health ports of a few other nodes how they do while this node is impaired, and answers their questions.
/// Silence proves nothing, and neither does the response of an older version, which lacks the headers. One caller at a
/// time updates it.
/// </summary>
internal sealed class PeerComparison(TimeProvider time) : IAsyncDisposable
{
    private const string FailingTasksHeader = "Cluster-Failing-Tasks";
    private const string BrokenPathsHeader = "Cluster-Broken-Paths";
    private const string ReplacedHeader = "Cluster-Task-Replaced";
    private const string ReachesAllHeader = "Cluster-Reaches-All-Services";
    private const int PeersPerRound = 3;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);

    /// <summary>A report outlasts one lost question.</summary>
    private static readonly TimeSpan MaxAge = TimeSpan.FromSeconds(5);

    private readonly HttpMessageInvoker _client = new(OutgoingHandler.Create());

    /// <summary>The reports of the peers that were much better when they last responded.</summary>
    private readonly ConcurrentDictionary<string, (PeerReport Report, long AskedAt)> _better = new();
    private readonly Dictionary<string, Task> _questions = [];
    private volatile NodeImpairment _own = NodeImpairment.Unknown;
    private int _turn;

    /// <summary>Returns why this node serves much worse than a peer, or null.</summary>
    public string? FindProblem() =>
        _better
            .Values.Where(peer => IsFresh(peer.AskedAt))
            .Select(peer => _own.CompareWith(peer.Report))
            .FirstOrDefault(static problem => problem is not null);

    /// <summary>Starts a round of questions if the node is impaired.</summary>
    /// <param name="port">The health port, or 0.</param>
    public void Update(NodeImpairment own, int port)
    {
        _own = own;
        foreach ((string peer, _) in _questions.Where(static question => question.Value.IsCompleted).ToList())
        {
            _questions.Remove(peer);
        }

        if (!own.IsImpaired || port == 0)
        {
            _better.Clear();
            return;
        }

        foreach (string peer in ChoosePeers(own.Paths.Peers).Except(_questions.Keys).ToList())
        {
            _questions[peer] = AskAsync(peer, port, own);
        }
    }

    /// <summary>Adds this node's <see cref="PeerReport"/> to a response of the health port.</summary>
    public void Report(HttpContext context, RouteMap map)
    {
        NodeImpairment own = _own;
        if (!own.HasDaemon)
        {
            return;
        }

        context.Response.Headers[BrokenPathsHeader] = own.Paths.BrokenPercent.ToString(CultureInfo.InvariantCulture);
        if (own.ReachesAllServices)
        {
            context.Response.Headers[ReachesAllHeader] = "true";
        }

        string[] failing = context.Request.Headers.GetCommaSeparatedValues(FailingTasksHeader);
        if (!own.MayBeStale && NodeImpairment.HasReplacedAny(map, failing))
        {
            context.Response.Headers[ReplacedHeader] = "true";
        }
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_questions.Values);
        _client.Dispose();
    }

    private static PeerReport? ReportIn(HttpResponseMessage response)
    {
        response.Headers.NonValidated.TryGetValues(BrokenPathsHeader, out HeaderStringValues text);
        bool hasReport = int.TryParse(text.ToString(), NumberStyles.None, CultureInfo.InvariantCulture, out int broken);
        if (!hasReport || response.StatusCode != HttpStatusCode.OK)
        {
            return null;
        }

        return new(broken, response.Headers.Contains(ReplacedHeader))
        {
            ReachesAllServices = response.Headers.Contains(ReachesAllHeader),
        };
    }

    private bool IsFresh(long askedAt) => time.GetElapsedTime(askedAt) < MaxAge;

    /// <summary>Peers that were better are asked again, and the others take turns.</summary>
    private IEnumerable<string> ChoosePeers(IList<string> peers)
    {
        _turn = (_turn + PeersPerRound) % Math.Max(peers.Count, 1);
        IEnumerable<string> better = _better.Where(peer => IsFresh(peer.Value.AskedAt)).Select(static peer => peer.Key);
        return better.Union(peers.Skip(_turn)).Union(peers).Take(PeersPerRound);
    }

    private async Task AskAsync(string peer, int port, NodeImpairment own)
    {
        long askedAt = time.GetTimestamp();
        using CancellationTokenSource timeout = new(Timeout, time);
        using HttpRequestMessage request = new(HttpMethod.Get, new UriBuilder(Uri.UriSchemeHttp, peer, port).Uri);
        request.Headers.TryAddWithoutValidation(FailingTasksHeader, string.Join(',', own.FailingTasks));
        try
        {
            using HttpResponseMessage response = await _client.SendAsync(request, timeout.Token);
            if (ReportIn(response) is { } report && _own.CompareWith(report) is not null)
            {
                _better[peer] = (report, askedAt);
            }
            else
            {
                _better.TryRemove(peer, out _);
            }
        }
        catch (Exception e) when (e is HttpRequestException or IOException or OperationCanceledException)
        {
            // An earlier report of the peer expires by itself.
        }
    }
}
