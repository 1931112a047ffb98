using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace Cluster.Cli.Dashboard;

/// <summary>
/// The dashboard's URL and its access check. A request must know the secret, which is the first segment of every path.
/// A cookie would be sent to all ports of this machine, including other users' programs.
/// </summary>
internal sealed class PageAddress(int port, UInt128 secret)
{
    public const string Host = "127.0.0.1";

    private readonly string _authority = string.Create(CultureInfo.InvariantCulture, $"{Host}:{port}");
    private readonly string _secret = secret.ToString("x32", CultureInfo.InvariantCulture);

    /// <summary>The page's origin as the browser sees it, for a request that <see cref="PathOf"/> accepts.</summary>
    public static string OriginOf(SocketExchange request) => $"http://{request.Header("Host")}";

    public override string ToString() => $"http://{_authority}/{_secret}/";

    /// <summary>Returns the requested path below the secret, or null if the request is rejected.</summary>
    public string? PathOf(SocketExchange request)
    {
        // Any other host name that resolves here is another site's attempt to pose as this one (DNS rebinding).
        if (!IsLoopback(request.Header("Host"))) return null;
        string[] parts = request.Path.Split('/', 3);
        return parts is ["", var given, var path] && IsSecret(given) ? path : null;
    }

    /// <summary>Any port is accepted, since <c>ssh -L</c> may forward another one.</summary>
    private static bool IsLoopback(string? authority) => authority?.Split(':') switch
    {
        [Host or "localhost"] => true,
        [Host or "localhost", var number] =>
            ushort.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out _),
        _ => false,
    };

    /// <summary>Compares in constant time.</summary>
    private bool IsSecret(string given) => CryptographicOperations.FixedTimeEquals(Encoding.UTF8.GetBytes(given), Encoding.UTF8.GetBytes(_secret));
}
