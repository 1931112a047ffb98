using System.Globalization;
using Cluster.Control.Routes;
using Cluster.Model.Objects;
using Cluster.Model.Routes;
using Cluster.Model.States;
using Cluster.Model.Time;
using Cluster.Store;

namespace Cluster.Manager.Routes.Acme;

/// <summary>The last failed order of a host.</summary>
/// <param name="Setup">See <see cref="SetupOf"/>. Another setup ends the back-off, but not the server's wait.</param>
/// <param name="Count">The failures in a row with this setup.</param>
/// <param name="RetryAfter">How long the server has asked to wait.</param>
internal sealed record OrderFailure(
    string Server,
    string Setup,
    int Count,
    DateTimeOffset At,
    TimeSpan RetryAfter,
    string Message
)
{
    /// <summary>Let's Encrypt allows five failed validations of a name in an hour.</summary>
    private static readonly TimeSpan FirstRetry = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan MaxRetry = TimeSpan.FromHours(6);

    /// <summary>A failure that lies further in the future was dated by a wrong clock.</summary>
    private static readonly TimeSpan MaxSkew = TimeSpan.FromHours(1);

    /// <summary>What the host resolved to before the order, as <see cref="AddressWatch"/> writes it. Null if unknown.</summary>
    public string? Addresses { get; init; }

    /// <summary>Returns a digest of the settings and credentials on which orders depend.</summary>
    public static string SetupOf(StoreView view)
    {
        RouteSettings settings = RouteCommands.SettingsOf(view);
        AcmeOptions acme = settings.Acme;
        SecretRecord? credentials = view.FindSecretByName(SecretKind.Secret, acme.DnsSecret);
        string server =
            $"{settings.AcmeServer} {settings.AcmeEmail} {settings.AcmeRoots} {settings.Challenge} {acme.Profile}";
        string dns = $"{acme.DnsProvider} {acme.DnsResolvers} {acme.DnsWait} {credentials?.Id} {credentials?.Revision}";
        return AcmeConnection.Digest($"{server}\n{dns}\n{acme.EabKeyId} {acme.EabKey}");
    }

    public bool IsServerWaiting(DateTimeOffset now) => RetryAfter > TimeSpan.Zero && IsWithin(RetryAfter, now);

    public bool IsWaiting(string setup, DateTimeOffset now) =>
        IsServerWaiting(now) || (setup == Setup && IsWithin(Pause(), now));

    public TimeSpan Pause()
    {
        TimeSpan backOff = BackOff.After(Count, FirstRetry, MaxRetry);
        return RetryAfter > backOff ? RetryAfter : backOff;
    }

    public string Describe() =>
        RetryAfter > TimeSpan.Zero
            ? string.Create(
                CultureInfo.InvariantCulture,
                $"{Message} (the server asks to wait until {At + RetryAfter:yyyy-MM-dd HH:mm} UTC)"
            )
            : Message;

    private bool IsWithin(TimeSpan wait, DateTimeOffset now) => now < At + wait && now > At - MaxSkew;
}
