using Cluster.Api.V1;
using Cluster.Client.Volumes;

namespace Cluster.Backups.Scheduling;

/// <summary>Snapshots of several places on one node, from one pause. The node deletes them when this is disposed.</summary>
internal sealed class NodeViews : IAsyncDisposable
{
    private readonly HeldVolumeCall _call;
    private Dictionary<string, VolumeView> _views = [];
    private string _error = "its node has taken no snapshot of it";

    /// <summary>Sends the request at once, so that several nodes pause at the same time.</summary>
    public NodeViews(VolumeNode node, IEnumerable<string> places, TimeProvider time) =>
        _call = new HeldVolumeCall(node, new VolumeRequest { Action = VolumeAction.View, Places = { places } }, time);

    /// <summary>Waits for the snapshots. A failure becomes the error of each view.</summary>
    public async Task WaitAsync(CancellationToken ct)
    {
        try
        {
            _views = VolumeViews
                .Parser.ParseFrom(await _call.ReadAsync(ct))
                .Views.ToDictionary(static view => view.Place);
        }
        catch (Exception e) when (!ct.IsCancellationRequested && ErrorText.Describe(e) is { } error)
        {
            _error = error;
        }
    }

    public VolumeView Of(string place) => _views.GetValueOrDefault(place) ?? new VolumeView { Error = _error };

    /// <summary>Runs work that reads a view, and fails it if the node gives the views up.</summary>
    public Task WhileKeptAsync(Func<CancellationToken, Task> work, CancellationToken ct) =>
        _call.WhileOpenAsync(work, ct);

    public ValueTask DisposeAsync() => _call.DisposeAsync();
}
