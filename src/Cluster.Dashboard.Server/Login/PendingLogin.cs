using System.Security.Cryptography;
using System.Text;
using Cluster.Model.Login;

namespace Cluster.Dashboard.Server.Login;

/// <summary>
/// A login that waits for the provider's redirect. It is kept in a cookie, which ties the redirect to the browser that
/// began the login, on any manager.
/// </summary>
/// <param name="Provider">The provider's name.</param>
/// <param name="State">What the redirect must bring back.</param>
/// <param name="CodeVerifier">The secret of PKCE.</param>
/// <param name="Place">The fragment of the page that the user wanted. It is never a URL.</param>
internal sealed record PendingLogin(string Provider, string State, string CodeVerifier, string Place)
{
    public const string CookieName = DashboardRoute.CookiePrefix + "login";

    private const int MaxPlaceLength = 300;

    public static readonly TimeSpan Lifetime = TimeSpan.FromMinutes(15);

    /// <summary>Returns null if there is no such cookie.</summary>
    public static PendingLogin? Read(string? cookie) =>
        cookie?.Split(' ') is [string provider, string state, string verifier, string place]
            ? new PendingLogin(provider, state, verifier, PlaceOf(place))
            : null;

    /// <summary>Returns the text if it is the fragment of one of the page's views, and otherwise nothing.</summary>
    public static string PlaceOf(string text)
    {
        bool isPlace = text.StartsWith("#/", StringComparison.Ordinal) && text.Length <= MaxPlaceLength;
        return isPlace && text.All(static character => character is > ' ' and <= '~') ? text : "";
    }

    public string ToCookie() => $"{Provider} {State} {CodeVerifier} {Place}";

    public bool HasState(string? state) =>
        CryptographicOperations.FixedTimeEquals(Encoding.UTF8.GetBytes(State), Encoding.UTF8.GetBytes(state ?? ""));

    public override string ToString() => "***";
}
