using System.Net;
using System.Runtime.InteropServices;
using Cluster.Rpc.Server.Listening;
using Grpc.Core;

namespace Cluster.Rpc.Server.Calls;

/// <summary>
/// Counts each identity's calls and bytes in flight, so that one client cannot take all capacity. Safe on any thread.
/// </summary>
internal sealed class CallQuota(RpcServerOptions options)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, InFlight> _identities = [];
    private readonly FairShare _unauthenticated = new(options.MaxUnauthenticatedBytes);
    private long _heldBytes;

    /// <summary>Admits a call. Every admitted call must be ended with <see cref="Leave"/>.</summary>
    public Status Enter(string identity, bool isStream)
    {
        lock (_gate)
        {
            ref InFlight inFlight = ref CollectionsMarshal.GetValueRefOrAddDefault(_identities, identity, out _);
            if (inFlight.Calls >= options.MaxCallsPerIdentity) return TooMany(identity, inFlight.Calls, "calls");
            if (isStream && inFlight.Streams >= options.MaxStreamsPerIdentity) return TooMany(identity, inFlight.Streams, "streams");
            inFlight.Calls++;
            if (isStream) inFlight.Streams++;
            return Status.DefaultSuccess;
        }
    }

    public void Leave(string identity, bool isStream)
    {
        lock (_gate)
        {
            ref InFlight inFlight = ref CollectionsMarshal.GetValueRefOrNullRef(_identities, identity);
            if (isStream) inFlight.Streams--;
            if (--inFlight.Calls == 0) _identities.Remove(identity);
        }
    }

    /// <summary>
    /// Adds to the large-request bytes held for an identity with a call in flight. A negative value releases bytes and
    /// never fails.
    /// </summary>
    public Status Hold(string identity, long bytes)
    {
        lock (_gate)
        {
            ref InFlight inFlight = ref CollectionsMarshal.GetValueRefOrNullRef(_identities, identity);
            if (bytes > 0 && inFlight.HeldBytes + bytes > options.MaxHeldBytesPerIdentity)
            {
                // Requests in flight will soon free room, so the caller may retry automatically.
                return new Status(
                    inFlight.HeldBytes > 0 ? StatusCode.Unavailable : StatusCode.ResourceExhausted,
                    $"{identity} has requests of {inFlight.HeldBytes} bytes in flight at this server, too many for {bytes} more: "
                        + "wait until some have completed");
            }

            if (bytes > 0 && _heldBytes + bytes > options.MaxHeldBytes)
                return new Status(StatusCode.ResourceExhausted, "The server holds too many large requests; try again later.");
            inFlight.HeldBytes += bytes;
            _heldBytes += bytes;
            return Status.DefaultSuccess;
        }
    }

    /// <summary>Accounts for the request bytes of an unauthenticated client, including small requests.</summary>
    public Status HoldUnauthenticated(IPAddress network, long bytes)
    {
        if (bytes < 0) _unauthenticated.GiveBack(network, -bytes);
        else if (!_unauthenticated.TryTake(network, bytes))
            return new Status(StatusCode.Unavailable, "The server has too many unauthenticated calls; try again later.");
        return Status.DefaultSuccess;
    }

    private static Status TooMany(string identity, int count, string what) =>
        new(StatusCode.ResourceExhausted,
            $"{identity} has {count} {what} open at this server, which is the limit: close some, or wait until they finish");

    private struct InFlight
    {
        public int Calls;
        public int Streams;
        public long HeldBytes;
    }
}
