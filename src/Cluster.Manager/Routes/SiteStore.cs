using System.Text;
using Cluster.Control.Routes;
using Cluster.Manager.EventLoop;
using Cluster.Manager.Routes.Acme;
using Cluster.Model.Routes;
using Cluster.Model.States;
using Cluster.Store;

namespace Cluster.Manager.Routes;

/// <summary>Commits the leader's own secrets and keys for sites. Safe on any thread.</summary>
internal sealed class SiteStore(ManagerEventLoop control, IIdSource ids)
{
    private const string Actor = "certificates";

    public bool HasThirdLevel => control.Committed.Current.Cluster is { FeatureLevel: >= FeatureLevels.Third };

    public Task PutAsync(string name, string content, string issuer, CancellationToken ct) =>
        SubmitAsync(
            transaction => RouteCommands.Store(transaction, name, [.. Encoding.UTF8.GetBytes(content)], issuer, ids),
            ct
        );

    public Task RemoveAsync(string name, CancellationToken ct) => PutAsync(name, "", "", ct);

    /// <summary>Does nothing if the secret has changed since the view, as it does when an order ends. Empty content removes it.</summary>
    /// <param name="source">The secret of which the content is a copy, or empty.</param>
    public Task ReplaceAsync(
        StoreView view,
        string name,
        string content,
        string issuer,
        string source,
        CancellationToken ct
    ) =>
        SubmitAsync(
            transaction =>
                transaction.FindSecretByName(SecretKind.Secret, name)?.Meta
                == view.FindSecretByName(SecretKind.Secret, name)?.Meta
                    ? RouteCommands.Store(transaction, name, [.. Encoding.UTF8.GetBytes(content)], issuer, ids, source)
                    : false,
            ct
        );

    /// <summary>Stores the root and the account key, unless the cluster has them.</summary>
    public Task AddKeysAsync(RouteSettings keys, CancellationToken ct)
    {
        return SubmitAsync(transaction => RouteCommands.Configure(transaction, Add), ct);

        RouteSettings Add(RouteSettings present) =>
            present.SiteRoot.Length > 0
                ? present
                : present with
                {
                    SiteRoot = keys.SiteRoot,
                    SiteRootKey = keys.SiteRootKey,
                    AccountKey = keys.AccountKey,
                };
    }

    private async Task SubmitAsync<T>(Func<WorkingTransaction, Result<T>> command, CancellationToken ct)
    {
        if ((await control.SubmitAsync(Actor, command, ct)).Error is { } error)
        {
            throw new AcmeException(error.Message) { IsTransient = true };
        }
    }
}
