using System.Security.Cryptography;
using Cluster.Api.Codec;
using Cluster.Api.Errors;
using Cluster.Control.Routes;
using Cluster.Manager.Routes.Dns01;
using Cluster.Model.Routes;
using Cluster.Store;

namespace Cluster.Manager.Routes;

/// <summary>Turns a requested change of the settings for routes into one that a command can make.</summary>
internal sealed class RouteSettingChanges(DnsSolvers dns)
{
    /// <summary>Refuses a DNS provider that this manager cannot use.</summary>
    public async Task<Func<StoreView, RouteSettings, RouteSettings>> PrepareAsync(
        StoreSnapshot view,
        V1.RouteConfig change,
        CancellationToken ct
    )
    {
        (await dns.CheckAsync(view, RouteCommands.SettingsOf(view).Acme.With(change.Acme), ct)).OrThrow();
        return (state, present) => Apply(state, present, change);
    }

    /// <summary>A server ignores the binding of an account that exists, so another binding needs another account.</summary>
    private static RouteSettings Apply(StoreView view, RouteSettings present, V1.RouteConfig change)
    {
        RouteSettings next = present.With(change);
        if (change.HasTraefikLabels)
        {
            next = TraefikUpgrade.Confirm(view, next);
        }

        if (next.Acme.EabKeyId.Length == 0 || next.Acme.EabKeyId == present.Acme.EabKeyId)
        {
            return next;
        }

        using ECDsa key = SiteRoot.NewKey();
        return next with { AccountKey = key.ExportPkcs8PrivateKeyPem() };
    }
}
