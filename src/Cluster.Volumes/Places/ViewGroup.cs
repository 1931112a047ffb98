using Cluster.Containers.Mounts;
using Cluster.Volumes.Pool;
using Cluster.Volumes.Snapshots;

namespace Cluster.Volumes.Places;

/// <summary>
/// The views of one request. They are in one work directory of the pool, so the next start of the daemon deletes what
/// a crash leaves. A place that fails gets an error, and the others still get their views.
/// </summary>
internal sealed class ViewGroup(WorkDirectory work, VolumePool pool, TimeProvider time) : IPlaceViews
{
    private readonly Dictionary<string, PlaceView> _results = new(StringComparer.Ordinal);
    private readonly Dictionary<string, ViewDraft> _drafts = new(StringComparer.Ordinal);

    public IReadOnlyList<PlaceView> Views { get; private set; } = [];

    public IReadOnlyList<GroupMember> Members => [.. _drafts.Values.Select(static draft => draft.Member)];

    private string Root => Path.Combine(work.Path, "views");

    /// <summary>Finds the places, and prepares their captures. Blocks on the disk.</summary>
    /// <param name="names">The requested places.</param>
    /// <param name="finder">Finds them.</param>
    /// <param name="replaced">The paths among them that no longer have what a container writes to.</param>
    public void Open(IReadOnlyList<string> names, PlaceFinder finder, IReadOnlyList<string> replaced)
    {
        Directory.CreateDirectory(Root);
        string[] paths = [.. names.Where(static name => Path.IsPathRooted(name))];
        foreach (string name in names.Distinct())
        {
            if (paths.Any(outer => IsBelow(name, outer)))
            {
                _results[name] = new PlaceView(name) { Error = $"{name} is part of a directory above it" };
                continue;
            }

            Try(name, () =>
            {
                DataPlace place = finder.Find(name) ?? throw new IOException("it does not exist on this node");
                RequireComplete(place, paths.Where(inner => IsBelow(inner, name)));
                if (replaced.FirstOrDefault(path => HostPath.Contains(name, path)) is { } stale)
                {
                    throw new IOException(
                        $"a running task still writes to what was at {stale} when it started: "
                            + "put that back, or restart the task with 'cluster service update --force'"
                    );
                }

                _drafts[name] = new ViewDraft(place, Path.Combine(Root, $"{_drafts.Count}"), pool, time);
            });
        }
    }

    /// <summary>Builds the trees after the capture. Blocks on the disk.</summary>
    public void Build(IReadOnlyList<string> names, Func<string, string> describeBusy, CancellationToken ct)
    {
        foreach ((string name, ViewDraft draft) in _drafts)
        {
            Try(name, () =>
            {
                draft.Member.ThrowIfFailed();
                _results[name] = draft.Member.IsConsistent
                    ? draft.Build(name, ct)
                    : new PlaceView(name) { Error = describeBusy(name) };
            });
            draft.Dispose();

            // The copies of a failed place may be what has filled the disk.
            if (_results[name].Error.Length > 0)
            {
                FileTrees.Delete(draft.Folder);
            }
        }

        _drafts.Clear();
        Views = [.. names.Select(name => _results[name])];
    }

    public async ValueTask DisposeAsync() =>
        await VolumeSnapshots.GuardAsync("delete the views", () => BlockingWork.RunAsync(() =>
            {
                using (work)
                {
                    foreach (ViewDraft draft in _drafts.Values)
                    {
                        draft.Dispose();
                    }

                    // A container that starts late must find nothing, rather than a part.
                    if (Directory.Exists(Root))
                    {
                        Interop.Rename(Root, Root + "-ended");
                    }
                }

                return true;
            }));

    private static bool IsBelow(string inner, string outer) =>
        HostPath.Contains(outer, inner) && !HostPath.Contains(inner, outer);

    /// <summary>A container sees the mounts and links below a bind source, but a capture follows neither.</summary>
    /// <param name="place">What the view is to show.</param>
    /// <param name="parts">The requested paths below it, whose files the view must have too.</param>
    private void RequireComplete(DataPlace place, IEnumerable<string> parts)
    {
        if (!place.IsHostPath)
        {
            return;
        }

        if (HostPath.Contains(place.Root.Path, HostPath.Find(pool.Root)!.Path))
        {
            throw new IOException(
                "it contains the node's volumes and snapshots: mount a directory that has only the service's data"
            );
        }

        if (place.Root.FindMounts().Find(mount => mount != place.Root.Path) is { } below)
        {
            throw new IOException(
                $"another file system is mounted at {below}, whose files would be missing: "
                    + "bind-mount it and the directories beside it, instead of their parent"
            );
        }

        foreach (string part in parts)
        {
            HostPath found = HostPath.Find(part)
                ?? throw new IOException($"the bind source {part} does not exist on this node");
            if (!HostPath.Contains(place.Root.Path, found.Path))
            {
                throw new IOException(
                    $"the bind source {part} leads through a link to {found.Path}, whose files would be missing: "
                        + "use that path as the source"
                );
            }
        }
    }

    private void Try(string name, Action step)
    {
        try
        {
            step();
        }
        catch (Exception e)
            when (e is IOException or UnauthorizedAccessException or InvalidDataException or RuntimeException)
        {
            _results[name] = new PlaceView(name)
            {
                Error = $"cannot take a snapshot of {DataPlaces.Describe(name)}: {e.Message}",
            };
        }
    }
}
