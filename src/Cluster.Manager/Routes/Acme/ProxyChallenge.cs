using Cluster.Model.Routes;

namespace Cluster.Manager.Routes.Acme;

/// <summary>
/// Gives all proxies the response to HTTP-01 and TLS-ALPN-01. <see cref="CertificateManager"/> removes the secrets.
/// </summary>
/// <param name="singleSlot">Guards the only challenge that older proxies know.</param>
internal sealed class ProxyChallenge(string host, SiteStore secrets, NodeProxies proxies, SemaphoreSlim singleSlot)
    : IChallengeSolver
{
    private bool _holdsSlot;

    public async Task PresentAsync(string token, string keyAuthorization, CancellationToken ct)
    {
        string content = $"{host} {keyAuthorization}";
        if (secrets.HasThirdLevel)
        {
            await secrets.PutAsync(SiteFile.NameOfChallenge(host), content, issuer: "", ct);
            if (await proxies.WaitForChallengeAsync(token, ct))
            {
                return;
            }
        }

        await singleSlot.WaitAsync(ct);
        _holdsSlot = true;
        await secrets.PutAsync(SiteFile.Challenge, content, issuer: "", ct);
        await proxies.WaitForChallengeAsync(token, ct);
    }

    public ValueTask DisposeAsync()
    {
        if (_holdsSlot)
        {
            singleSlot.Release();
        }

        return ValueTask.CompletedTask;
    }
}
