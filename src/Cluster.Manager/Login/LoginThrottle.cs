using System.Net;
using Cluster.Manager.Api;
using Cluster.Rpc.Server.Listening;

namespace Cluster.Manager.Login;

/// <summary>
/// Bounds the work that anonymous callers cause: each network gets a burst of attempts and then one per second, and
/// only a few attempts run at once. It has no timer. Thread-safe.
/// </summary>
internal sealed class LoginThrottle(TimeProvider time)
{
    /// <summary>The jobs of a pipeline may start together, behind one address.</summary>
    public const int Burst = 100;

    private const int MaxRunning = 128;
    private const int MaxNetworks = 10_000;

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    private readonly long _started = time.GetTimestamp();
    private readonly FairShare _running = new(MaxRunning);

    /// <summary>For each network, the time at which it has its whole burst again.</summary>
    private readonly Dictionary<IPAddress, TimeSpan> _restedAt = [];

    public async Task<T> RunAsync<T>(IPAddress? client, Func<Task<T>> attempt)
    {
        IPAddress network = FairShare.NetworkOf(client is null ? null : new IPEndPoint(client, 0));
        if (!TryCount(network) || !_running.TryTake(network, 1))
        {
            throw Replies.Refused(ErrorKind.LimitExceeded, "too many login attempts: try again in a minute");
        }

        try
        {
            return await attempt();
        }
        finally
        {
            _running.GiveBack(network, 1);
        }
    }

    private bool TryCount(IPAddress network)
    {
        TimeSpan now = time.GetElapsedTime(_started);
        lock (_restedAt)
        {
            // Forgetting is better than refusing everybody, because the number of running attempts stays bounded.
            if (_restedAt.Count >= MaxNetworks)
            {
                _restedAt.Clear();
            }

            TimeSpan rested = _restedAt.GetValueOrDefault(network);
            TimeSpan next = (rested > now ? rested : now) + Period;
            if (next - now > Burst * Period)
            {
                return false;
            }

            _restedAt[network] = next;
            return true;
        }
    }
}
