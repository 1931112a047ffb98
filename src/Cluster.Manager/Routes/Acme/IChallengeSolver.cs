namespace Cluster.Manager.Routes.Acme;

/// <summary>Proves control of one name, once. Disposing withdraws the proof.</summary>
internal interface IChallengeSolver : IAsyncDisposable
{
    /// <summary>Returns when the ACME server can see the proof.</summary>
    Task PresentAsync(string token, string keyAuthorization, CancellationToken ct);
}
