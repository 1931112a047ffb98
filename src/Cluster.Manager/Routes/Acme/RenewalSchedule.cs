using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Cluster.Model.Routes;

namespace Cluster.Manager.Routes.Acme;

/// <summary>
/// Knows when the ACME server wants each certificate renewed (RFC 9773). Nothing is stored: a new leader asks again,
/// and picks the same time in the same window. Safe on any thread.
/// </summary>
internal sealed class RenewalSchedule(TimeProvider time)
{
    private static readonly TimeSpan DefaultPeriod = TimeSpan.FromHours(6);
    private static readonly TimeSpan PeriodAfterError = TimeSpan.FromHours(1);
    private static readonly TimeSpan MinPeriod = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan MaxPeriod = TimeSpan.FromDays(1);

    private readonly ConcurrentDictionary<string, Advice> _advice = new(StringComparer.Ordinal);

    public DateTimeOffset RenewAt(SiteValidity certificate) =>
        _advice.GetValueOrDefault(certificate.RenewalId)?.RenewAt ?? certificate.RenewAt;

    public bool IsCheckDue(SiteValidity certificate, RouteSettings settings, DateTimeOffset now)
    {
        if (!certificate.IsOrderedFrom(settings.AcmeServer) || certificate.RenewalId.Length == 0)
        {
            return false;
        }

        return !_advice.TryGetValue(certificate.RenewalId, out Advice? known)
            || (now - known.AskedAt).Duration() >= known.Period;
    }

    /// <summary>Delays the first check, so that a server that calls every certificate due causes no flood of orders.</summary>
    public void NoteIssued(SiteValidity certificate) => Remember(certificate, null, PeriodAfterError);

    /// <summary>After a failure, which it passes on, the former advice stays.</summary>
    public async Task CheckAsync(SiteValidity certificate, RouteSettings settings, CancellationToken ct)
    {
        DateTimeOffset? renewAt = _advice.GetValueOrDefault(certificate.RenewalId)?.RenewAt;
        TimeSpan period = PeriodAfterError;
        try
        {
            using AcmeConnection server = new(settings, time);
            if ((await server.GetDirectoryAsync(ct)).Json["renewalInfo"]?.ToString() is not { } url)
            {
                period = MaxPeriod;
                return;
            }

            AcmeResponse response = await server.GetAsync($"{url.TrimEnd('/')}/{certificate.RenewalId}", ct);
            renewAt = Pick(certificate, response.Json["suggestedWindow"]);
            period = response.RetryAfter > TimeSpan.Zero ? response.RetryAfter : DefaultPeriod;
        }
        catch (AcmeException e) when (e.RetryAfter > period)
        {
            period = e.RetryAfter;
            throw;
        }
        finally
        {
            Remember(certificate, renewAt, period);
        }
    }

    private static DateTimeOffset Pick(SiteValidity certificate, JsonNode? window)
    {
        DateTimeOffset? start = window?["start"]?.GetValue<DateTimeOffset>();
        DateTimeOffset? end = window?["end"]?.GetValue<DateTimeOffset>();
        if (start is null || end is null || end <= start)
        {
            throw new AcmeException("the server suggests no valid renewal window");
        }

        double share = SHA256.HashData(Encoding.ASCII.GetBytes(certificate.RenewalId))[0] / 256.0;
        DateTimeOffset picked = start.Value + ((end.Value - start.Value) * share);
        return picked < certificate.OverdueAt ? picked : certificate.OverdueAt;
    }

    private void Remember(SiteValidity certificate, DateTimeOffset? renewAt, TimeSpan period)
    {
        DateTimeOffset now = time.GetUtcNow();
        period = TimeSpan.FromTicks(Math.Clamp(period.Ticks, MinPeriod.Ticks, MaxPeriod.Ticks));
        foreach (KeyValuePair<string, Advice> expired in _advice.Where(known => known.Value.NotAfter < now))
        {
            _advice.TryRemove(expired);
        }

        _advice[certificate.RenewalId] = new(renewAt, now, period, certificate.NotAfter);
    }

    private sealed record Advice(
        DateTimeOffset? RenewAt,
        DateTimeOffset AskedAt,
        TimeSpan Period,
        DateTimeOffset NotAfter
    );
}
