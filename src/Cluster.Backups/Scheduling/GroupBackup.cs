using Cluster.Api.Calls;
using Cluster.Backups.Catalog;
using Cluster.Backups.Volumes;
using Cluster.Client.Volumes;
using Cluster.Model;
using Cluster.Model.Volumes;
using V1 = Cluster.Api.V1;

namespace Cluster.Backups.Scheduling;

/// <summary>A place, with its snapshot or with the reason why it has none.</summary>
internal sealed record PlaceResult(SavedVolume Volume, string? Error = null)
{
    public PlaceResult Fail(string reason) =>
        new(Volume with { Snapshot = "" }, $"{Volume.Label} of {Volume.Node}: {reason}");
}

/// <summary>Saves one group: all its nodes take their snapshots in one pause, and then upload them.</summary>
/// <param name="daemon">Any manager.</param>
/// <param name="context">Gets the progress.</param>
/// <param name="state">The state to which the data must fit.</param>
/// <param name="schedule">Has the repository.</param>
/// <param name="group">The places.</param>
/// <param name="tags">The tags of the run.</param>
internal sealed class GroupBackup(
    DaemonConnection daemon,
    CliContext context,
    SavedState state,
    BackupSchedule schedule,
    BackupGroup group,
    IReadOnlyList<string> tags
) : IAsyncDisposable
{
    private const int MaxNodesAtOnce = 4;

    /// <summary>By node id. A node of an older version has none.</summary>
    private readonly Dictionary<string, NodeViews> _views = [];

    private readonly ILookup<string, SelectedVolume> _byNode = group
        .Places.Where(static place => place.Obstacle is null)
        .ToLookup(static place => place.Volume.NodeId);

    /// <summary>Whether all snapshots exist after <see cref="TakeSnapshotsAsync"/>. An older node takes each with its upload.</summary>
    public bool IsOfOneInstant => _views.Count == _byNode.Count;

    public Task TakeSnapshotsAsync(CancellationToken ct)
    {
        IGrouping<string, SelectedVolume>[] viewed = [.. _byNode.Where(ofNode => TakesViews(ofNode.Key))];
        IReadOnlyDictionary<string, SharedPause.Participant> pause = SharedPause.Of(
            viewed.Select(static ofNode => ofNode.Key)
        );
        foreach (IGrouping<string, SelectedVolume> ofNode in viewed)
        {
            V1.NodeVolumes node = new() { NodeId = ofNode.Key, NodeName = ofNode.First().Volume.Node };
            IEnumerable<string> places = ofNode
                .SelectMany(static place => place.Parts.Prepend(place.Volume.Name))
                .Distinct();
            _views[ofNode.Key] = new NodeViews(
                new VolumeNode(daemon, node, IsHere: false),
                places,
                pause.GetValueOrDefault(ofNode.Key),
                context.Time
            );
        }

        return Task.WhenAll(_views.Values.Select(views => views.WaitAsync(ct)));
    }

    /// <param name="now">The state after the snapshots.</param>
    /// <param name="ct">Cancels the uploads.</param>
    public async Task<IReadOnlyList<PlaceResult>> UploadAsync(SavedState now, CancellationToken ct)
    {
        System.Collections.Concurrent.ConcurrentQueue<PlaceResult> results = new(
            group
                .Places.Where(static place => place.Obstacle is not null)
                .Select(static place => new PlaceResult(place.Volume).Fail(place.Obstacle!))
        );
        await Parallel.ForEachAsync(
            _byNode,
            new ParallelOptions { MaxDegreeOfParallelism = MaxNodesAtOnce, CancellationToken = ct },
            async (ofNode, token) =>
            {
                await WarnOfSeveralInstantsAsync(ofNode);
                foreach (SelectedVolume place in ofNode.Where(place => !HasEnded(place.Volume, now)))
                {
                    results.Enqueue(await UploadAsync(place, token));
                }
            }
        );
        return [.. results];
    }

    public async ValueTask DisposeAsync()
    {
        foreach (NodeViews views in _views.Values)
        {
            await views.DisposeAsync();
        }
    }

    private bool TakesViews(string nodeId) =>
        state.Nodes.Any(node => node.Id.ToString() == nodeId && node.Description.FeatureLevel >= FeatureLevels.Fourth);

    /// <summary>An anonymous volume that is gone with its task is no failure: no later task would have had its files.</summary>
    private bool HasEnded(SavedVolume volume, SavedState now) =>
        volume.Kind == PlaceKind.Anonymous
        && _views[volume.NodeId].Of(volume.Name).Error.Length > 0
        && now.Data.Places.All(place => place.Name != volume.Name);

    private async Task WarnOfSeveralInstantsAsync(IGrouping<string, SelectedVolume> ofNode)
    {
        if (!_views.ContainsKey(ofNode.Key) && (ofNode.Count() > 1 || _byNode.Count > 1))
        {
            await context.Error.WriteLineAsync(
                $"warning: the volumes of {group.Name} on {ofNode.First().Volume.Node} are saved at different instants "
                    + "until that node and all managers are upgraded"
            );
        }
    }

    private async Task<PlaceResult> UploadAsync(SelectedVolume place, CancellationToken ct)
    {
        SavedVolume volume = place.Volume;
        BackupSettings settings = new()
        {
            Series = ClusterBackup.Series,
            Tags = tags,
            Timeout = schedule.Timeout,
        };
        try
        {
            // Where the name is enough, the job of an older node follows a volume that moves meanwhile.
            volume = _views.TryGetValue(volume.NodeId, out NodeViews? views)
                ? await UploadViewAsync(volume, views, settings, ct)
                : await RunJobAsync(volume, place.HasNamesake ? volume.NodeId : null, settings, ct);
            await context.Output.WriteLineAsync($"Saved {volume.Label} of {volume.Node}");
            return new PlaceResult(volume);
        }
        catch (Exception e) when (!ct.IsCancellationRequested && ErrorText.Describe(e) is { } error)
        {
            return new PlaceResult(volume).Fail(error);
        }
    }

    private async Task<SavedVolume> UploadViewAsync(
        SavedVolume volume,
        NodeViews views,
        BackupSettings settings,
        CancellationToken ct
    )
    {
        V1.VolumeView view = views.Of(volume.Name);
        if (view.Error.Length > 0)
        {
            throw new CliException(view.Error);
        }

        string[] id = volume.Kind == PlaceKind.Volume ? [] : [ClusterBackup.PlaceTag + volume.Id];
        string[] path = volume.Kind == PlaceKind.Path ? PathRestore.TagsOf(volume.Path, view.IsFile) : [];
        settings = settings with { ViewPath = view.Path, Tags = [.. tags, .. view.Tags, .. id, .. path] };
        await views.WhileKeptAsync(async kept => volume = await RunJobAsync(volume, volume.NodeId, settings, kept), ct);
        return volume with { IsFile = view.IsFile };
    }

    private async Task<SavedVolume> RunJobAsync(
        SavedVolume volume,
        string? nodeId,
        BackupSettings settings,
        CancellationToken ct
    )
    {
        BackupResult result = await new RepositoryClient(daemon, context, schedule.Repository).BackUpAsync(
            volume.Host,
            nodeId,
            settings,
            ct
        );
        return result.ShortId.Length > 0
            ? volume with
            {
                Snapshot = result.ShortId,
            }
            : throw new CliException("restic has reported no snapshot");
    }
}
