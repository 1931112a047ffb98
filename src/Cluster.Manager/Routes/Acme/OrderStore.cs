using System.Collections.Concurrent;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Cluster.Manager.EventLoop;
using Cluster.Model.Objects;
using Cluster.Model.Routes;
using Cluster.Model.States;
using Cluster.Store;

namespace Cluster.Manager.Routes.Acme;

/// <summary>
/// Keeps what the next leader must know about orders in secrets, whose changes also appear as events. Below feature
/// level 3 it keeps them in memory. Safe on any thread.
/// </summary>
internal sealed class OrderStore(Observed<StoreSnapshot> committed, SiteStore secrets)
{
    /// <summary>The host under which a wait that applies to all names is kept. No order has this host.</summary>
    public const string AllHosts = RouteSpec.AnyHost;

    private const string FailurePrefix = SiteFile.Prefix + "failed-order:";
    private const string PendingPrefix = SiteFile.Prefix + "order:";

    private readonly ConcurrentDictionary<string, string> _unstored = new(StringComparer.Ordinal);

    public OrderFailure? FailureOf(string host) => Read(FailurePrefix + host, OrderJson.Default.OrderFailure);

    public PendingOrder? PendingOf(string host) => Read(PendingPrefix + host, OrderJson.Default.PendingOrder);

    public Task SetFailureAsync(string host, OrderFailure? failure, CancellationToken ct) =>
        WriteAsync(FailurePrefix + host, failure, OrderJson.Default.OrderFailure, ct);

    public Task SetPendingAsync(string host, PendingOrder? order, CancellationToken ct) =>
        WriteAsync(PendingPrefix + host, order, OrderJson.Default.PendingOrder, ct);

    /// <summary>Whether a secret is a record that still matters. Removing and adding a route ends no wait of the server.</summary>
    /// <param name="wanted">The hosts that need an order.</param>
    public bool Keeps(string name, IReadOnlySet<string> wanted, DateTimeOffset now)
    {
        if (name.StartsWith(FailurePrefix, StringComparison.Ordinal))
        {
            string host = name[FailurePrefix.Length..];
            return wanted.Contains(host) || FailureOf(host)?.IsServerWaiting(now) == true;
        }

        if (name.StartsWith(PendingPrefix, StringComparison.Ordinal))
        {
            string host = name[PendingPrefix.Length..];
            return wanted.Contains(host) || PendingOf(host)?.IsOld(now) == false;
        }

        return false;
    }

    private T? Read<T>(string name, JsonTypeInfo<T> type)
        where T : class
    {
        SecretRecord? secret = committed.Current.FindSecretByName(SecretKind.Secret, name);
        string? text = secret is null
            ? _unstored.GetValueOrDefault(name)
            : Encoding.UTF8.GetString(secret.Content.AsSpan());
        return text is null ? null : JsonSerializer.Deserialize(text, type);
    }

    private async Task WriteAsync<T>(string name, T? record, JsonTypeInfo<T> type, CancellationToken ct)
        where T : class
    {
        if (record is null)
        {
            _unstored.TryRemove(name, out _);
            await secrets.RemoveAsync(name, ct);
        }
        else if (secrets.HasThirdLevel)
        {
            await secrets.PutAsync(name, JsonSerializer.Serialize(record, type), issuer: "", ct);
            _unstored.TryRemove(name, out _);
        }
        else
        {
            _unstored[name] = JsonSerializer.Serialize(record, type);
        }
    }
}

/// <summary>An order for which the server may have issued a certificate. Never printed.</summary>
/// <param name="Key">The certificate's private key in PEM.</param>
internal sealed record PendingOrder(string Server, string Url, string Key, DateTimeOffset PlacedAt)
{
    public bool IsOld(DateTimeOffset now) => (now - PlacedAt).Duration() > TimeSpan.FromDays(1);

    public override string ToString() => "***";
}

/// <summary>The names of the records' properties are stored, and must not change.</summary>
[JsonSerializable(typeof(OrderFailure))]
[JsonSerializable(typeof(PendingOrder))]
internal sealed partial class OrderJson : JsonSerializerContext;
