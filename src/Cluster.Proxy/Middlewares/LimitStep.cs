using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Threading.RateLimiting;
using Cluster.Model.Routes.Middlewares;
using Cluster.Proxy.Http;
using Microsoft.AspNetCore.Http;

namespace Cluster.Proxy.Middlewares;

/// <summary>
/// Refuses requests above a limit, with one limiter for each key. Clients choose the keys, so their number is bounded,
/// which it is not in a <see cref="PartitionedRateLimiter"/>. The limiters have no timers. Thread-safe.
/// </summary>
internal sealed class LimitStep(string option, string key, Func<RateLimiter> create, RequestStep next)
{
    public const int MaxKeys = 50_000;

    private static readonly TimeSpan PrunePeriod = TimeSpan.FromSeconds(10);

    private readonly string? _header = LimitKey.HeaderOf(key);
    private readonly Lock _lock = new();
    private readonly Dictionary<UInt128, RateLimiter> _limiters = [];

    /// <summary>Shared by the keys for which there is no room.</summary>
    private readonly RateLimiter _overflow = create();
    private long _prunedAt;

    public static LimitStep Of(RateLimit limit, RequestStep next)
    {
        TokenBucketRateLimiterOptions options = new()
        {
            TokenLimit = limit.Burst,
            TokensPerPeriod = 1,
            ReplenishmentPeriod = TimeSpan.FromTicks(Math.Max(1, limit.Period.Ticks / limit.Requests)),
            AutoReplenishment = false,
        };
        return new("rate-limit", limit.Key, () => new TokenBucketRateLimiter(options), next);
    }

    public static LimitStep Of(ConcurrencyLimit limit, RequestStep next) =>
        new("max-requests", limit.Key, () => new ConcurrencyLimiter(new() { PermitLimit = limit.Max }), next);

    public async Task RunAsync(ProxiedRequest request)
    {
        using RateLimitLease lease = Acquire(KeyOf(request), request);
        if (lease.IsAcquired)
        {
            await next(request);
            return;
        }

        if (lease.TryGetMetadata(MetadataName.RetryAfter, out TimeSpan wait))
        {
            request.Http.Response.Headers.RetryAfter = Math.Ceiling(wait.TotalSeconds)
                .ToString(CultureInfo.InvariantCulture);
        }

        await request.RespondAsync(StatusCodes.Status429TooManyRequests, $"{option} is exceeded");
    }

    /// <summary>One IPv6 client has a whole /64.</summary>
    public static UInt128 KeyOf(IPAddress client)
    {
        byte[] bytes = client.GetAddressBytes();
        return bytes.Length == sizeof(uint)
            ? BitConverter.ToUInt32(bytes)
            : new UInt128(1, BitConverter.ToUInt64(bytes));
    }

    private static UInt128 KeyOf(string text) => BitConverter.ToUInt128(SHA256.HashData(Encoding.UTF8.GetBytes(text)));

    private static RateLimiter Replenished(RateLimiter limiter)
    {
        (limiter as ReplenishingRateLimiter)?.TryReplenish();
        return limiter;
    }

    private UInt128 KeyOf(ProxiedRequest request)
    {
        if (_header is not null)
        {
            return KeyOf(request.Http.Request.Headers[_header].ToString());
        }

        return key == LimitKey.Host
            ? KeyOf(request.Host.TrimEnd('.').ToString().ToLowerInvariant())
            : KeyOf(request.Client);
    }

    private RateLimitLease Acquire(UInt128 of, ProxiedRequest request)
    {
        lock (_lock)
        {
            if (request.Time.GetElapsedTime(_prunedAt, request.Began) >= PrunePeriod)
            {
                _prunedAt = request.Began;
                Prune();
            }

            if (!_limiters.TryGetValue(of, out RateLimiter? limiter) && _limiters.Count < MaxKeys)
            {
                limiter = create();
                _limiters[of] = limiter;
            }

            return Replenished(limiter ?? _overflow).AttemptAcquire();
        }
    }

    /// <summary>An idle limiter has all its permits, like a new one.</summary>
    private void Prune()
    {
        foreach ((UInt128 of, RateLimiter limiter) in _limiters)
        {
            if (Replenished(limiter).IdleDuration is not null)
            {
                _limiters.Remove(of);
            }
        }
    }
}
