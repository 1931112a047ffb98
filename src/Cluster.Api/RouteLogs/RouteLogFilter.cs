using System.Globalization;
using System.Net;
using Cluster.Model.Routes;

namespace Cluster.Api.RouteLogs;

/// <summary>A valid selection of access log entries. Immutable.</summary>
public sealed class RouteLogFilter
{
    /// <summary>A manager holds the tail in memory.</summary>
    public const int MaxTail = 10_000;

    private const int MaxValues = 100;
    private const string AnyError = "error";

    private readonly V1.RouteLogSelection _selection;
    private readonly (int Min, int Max)[] _statuses;
    private readonly string _host;

    private RouteLogFilter(V1.RouteLogSelection selection)
    {
        _selection = selection.Clone();
        _statuses = [.. selection.Statuses.Select(RangeOf).OfType<(int, int)>()];
        _host = Bare(selection.Host).ToString();
    }

    public long SinceTicks => _selection.SinceTicks;

    public long UntilTicks => _selection.UntilTicks > 0 ? _selection.UntilTicks : long.MaxValue;

    public static Result<RouteLogFilter> Of(V1.SubscribeRouteLogsRequest request)
    {
        V1.RouteLogSelection selection = request.Selection ?? new();
        if (request.Tail is < 0 or > MaxTail)
        {
            return ClusterError.Invalid($"tail: give a number from 0 to {MaxTail}, or 'all'");
        }

        if (selection.Statuses.Count + selection.Services.Count + request.Nodes.Count > MaxValues)
        {
            return ClusterError.Invalid($"give at most {MaxValues} statuses, services and nodes");
        }

        if (selection.Services.Contains("") || request.Nodes.Contains(""))
        {
            return ClusterError.Invalid("the name of a service or node cannot be empty");
        }

        if (selection.Statuses.FirstOrDefault(static text => text != AnyError && RangeOf(text) is null) is { } status)
        {
            return ClusterError.Invalid($"status: '{status}' is not a status such as 502, 5xx, 400-403 or {AnyError}");
        }

        if (selection.Host.Length > 0 && !IsHost(Bare(selection.Host).ToString().ToLowerInvariant()))
        {
            return ClusterError.Invalid(
                $"host: '{selection.Host}' is not a host such as example.org, *.example.org or tcp:5432; leave out the scheme, port and path"
            );
        }

        RouteLogFilter filter = new(selection);
        return filter.UntilTicks < filter.SinceTicks ? ClusterError.Invalid("until: it is earlier than since") : filter;
    }

    /// <summary>Whether an entry of this kind can have a selected status.</summary>
    public bool MayMatch(V1.RouteLogKind kind) =>
        kind switch
        {
            V1.RouteLogKind.ClientError => HasStatus(kind, 400, 499),
            V1.RouteLogKind.ServerError => HasStatus(kind, 500, 999),
            _ => HasStatus(kind, 100, 399),
        };

    public bool Covers(long ticks) => ticks >= SinceTicks && ticks <= UntilTicks;

    public bool Matches(V1.RouteLogEntry entry) =>
        Covers(entry.AtTicks)
        && HasStatus(entry.Kind, entry.Status, entry.Status)
        && HasHost(Bare(entry.Host))
        && HasService(entry);

    private static ReadOnlySpan<char> Bare(string host) => host.AsSpan().Trim("[]").TrimEnd('.');

    private static bool IsHost(string host)
    {
        if (host.Split(':') is ["tcp", var port])
        {
            return NumberOf(port) is > 0 and <= ushort.MaxValue;
        }

        return host == "*" || RouteValidator.IsHost(host) || IPAddress.TryParse(host, out _);
    }

    private static (int Min, int Max)? RangeOf(string text)
    {
        (int min, int max) = text.ToLowerInvariant().Split('-') switch
        {
            [[var digit, 'x', 'x']] => (NumberOf($"{digit}00"), NumberOf($"{digit}99")),
            [var one] => (NumberOf(one), NumberOf(one)),
            [var first, var last] => (NumberOf(first), NumberOf(last)),
            _ => (0, 0),
        };
        bool isValid = min >= 100 && min <= max && max <= 999;
        return isValid ? (min, max) : null;
    }

    private static int NumberOf(string text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int number) ? number : 0;

    private bool HasStatus(V1.RouteLogKind kind, int min, int max)
    {
        bool isSelectedError = kind != V1.RouteLogKind.Unspecified && _selection.Statuses.Contains(AnyError);
        return _selection.Statuses.Count == 0
            || isSelectedError
            || _statuses.Any(range => range.Min <= max && min <= range.Max);
    }

    private bool HasService(V1.RouteLogEntry entry) =>
        _selection.Services.Count == 0
        || _selection.Services.Contains(entry.Service)
        || _selection.Services.Contains(entry.ServiceId);

    private bool HasHost(ReadOnlySpan<char> host)
    {
        if (_host is "" or "*")
        {
            return true;
        }

        // As in routes, a wildcard stands for one label.
        return _host.StartsWith('*')
            ? host[Math.Max(0, host.IndexOf('.'))..].Equals(_host.AsSpan(1), StringComparison.OrdinalIgnoreCase)
            : host.Equals(_host, StringComparison.OrdinalIgnoreCase);
    }
}
