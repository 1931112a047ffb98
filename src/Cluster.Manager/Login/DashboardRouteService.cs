using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Cluster.Control.Routes;
using Cluster.Manager.EventLoop;
using Cluster.Model.Login;
using Cluster.Model.Objects;
using Cluster.Model.Routes;
using Cluster.Model.States;
using Cluster.Rpc.Server;
using Cluster.Rpc.Server.Listening;
using Cluster.Store;
using Grpc.Core;

namespace Cluster.Manager.Login;

/// <summary>
/// Accepts the browser connections that nodes relay for the dashboard's route, and provides that route's certificate.
/// Thread-safe.
/// </summary>
/// <param name="control">Has the committed state.</param>
/// <param name="openDashboardAsync">Connects to this daemon's dashboard server. Null if there is none.</param>
internal sealed class DashboardRouteService(
    ManagerEventLoop control,
    Func<CancellationToken, Task<Stream>>? openDashboardAsync
)
{
    /// <summary>The name under which the protocol is authorized.</summary>
    public const string Method = "/cluster.v1.DashboardRoute/Relay";

    private volatile LoadedCertificate? _loaded;

    public RpcProtocol Protocol => new(DashboardRoute.Protocol, Method, ServeAsync);

    /// <summary>Returns null if the dashboard has no route, or the leader has not issued its certificate yet.</summary>
    public SslStreamCertificateContext? FindCertificate()
    {
        StoreSnapshot view = control.Committed.Current;
        string host = RouteCommands.SettingsOf(view).DashboardHost;
        if (host.Length == 0 || view.FindSecretByName(SecretKind.Secret, SiteFile.NameOf(host)) is not { } secret)
        {
            return null;
        }

        if (_loaded is { } loaded && ReferenceEquals(loaded.Secret, secret))
        {
            return loaded.Context;
        }

        string pem = Encoding.UTF8.GetString(secret.Content.AsSpan());
        X509Certificate2Collection chain = [];
        chain.ImportFromPem(pem);
        var context = SslStreamCertificateContext.Create(
            X509Certificate2.CreateFromPem(pem, pem),
            chain,
            offline: true
        );
        _loaded = new LoadedCertificate(secret, context);
        return context;
    }

    /// <summary>A manager without a leader closes the connection, so that the node tries another.</summary>
    private async Task ServeAsync(RpcConnection node)
    {
        bool canServe = node.Authorization.StatusCode == StatusCode.OK && control.IsCurrent;
        if (!canServe || openDashboardAsync is null || FindCertificate() is null)
        {
            return;
        }

        await using Stream dashboard = await openDashboardAsync(node.Ended);
        await node.Stream.WriteAsync(new[] { DashboardRoute.Accepted }, node.Ended);
        await StreamPair.CopyAsync(node.Stream, dashboard, node.Ended);
    }

    private sealed record LoadedCertificate(SecretRecord Secret, SslStreamCertificateContext Context);
}
