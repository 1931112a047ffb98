using Cluster.Api.Calls;
using Cluster.Api.V1;
using Cluster.Client.Volumes;

namespace Cluster.Backups.Scheduling;

/// <summary>Snapshots of several places on one node, from one pause. The node deletes them when this is disposed.</summary>
internal sealed class NodeViews : IAsyncDisposable
{
    private readonly HeldVolumeCall _call;
    private readonly SharedPause.Participant? _pause;
    private Dictionary<string, VolumeView> _views = [];
    private string _error = "its node has taken no snapshot of it";

    /// <summary>Sends the request at once. Nodes that share a pause need <see cref="WaitAsync"/> to run for all of them.</summary>
    public NodeViews(VolumeNode node, IEnumerable<string> places, SharedPause.Participant? pause, TimeProvider time)
    {
        VolumeRequest request = new()
        {
            Action = VolumeAction.View,
            Places = { places },
            SharesPause = pause is not null,
        };
        _pause = pause;
        _call = new HeldVolumeCall(node, request, time, pause);
    }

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
        finally
        {
            _pause?.Dispose();
        }
    }

    public VolumeView Of(string place) => _views.GetValueOrDefault(place) ?? new VolumeView { Error = _error };

    /// <summary>Runs work that reads a view, and fails it if the node gives the views up.</summary>
    public Task WhileKeptAsync(Func<CancellationToken, Task> work, CancellationToken ct) =>
        _call.WhileOpenAsync(work, ct);

    public ValueTask DisposeAsync() => _call.DisposeAsync();
}
