namespace Cluster.Node.Lifecycle;

/// <summary>
/// Serializes changes to the node's lifecycle. The holder may change roles, keys and status until it disposes its
/// handle.
/// </summary>
internal sealed class ChangeGate : IDisposable
{
    /// <summary>
    /// The node's own work (a renewal, resealing) holds the gate briefly, and that must not make a user's request fail.
    /// </summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(15);

    private readonly SemaphoreSlim _free = new(1, 1);
    private volatile string _present = "";

    /// <summary>The error to return after waiting timed out.</summary>
    public ClusterError Busy => ClusterError.FailedPrecondition($"{_present} is in progress on this node: wait until it completes");

    /// <param name="change">Names the change, such as <c>a join</c>.</param>
    /// <param name="ct">Cancels the wait.</param>
    /// <returns>Null on timeout; see <see cref="Busy"/>.</returns>
    public async Task<IDisposable?> TryEnterAsync(string change, CancellationToken ct) =>
        await _free.WaitAsync(Timeout, ct) ? new Turn(this, change) : null;

    /// <inheritdoc cref="TryEnterAsync"/>
    public async Task<IDisposable> EnterAsync(string change, CancellationToken ct)
    {
        await _free.WaitAsync(ct);
        return new Turn(this, change);
    }

    public void Dispose() => _free.Dispose();

    private sealed class Turn : IDisposable
    {
        private readonly ChangeGate _gate;

        public Turn(ChangeGate gate, string change) => (_gate, gate._present) = (gate, change);

        public void Dispose() => _gate._free.Release();
    }
}
