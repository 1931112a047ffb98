using Cluster.Backups.Catalog;
using Cluster.Backups.Restoring;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Model.Volumes;

namespace Cluster.Backups.Drills;

/// <summary>
/// Turns the saved bind mounts and anonymous volumes of services into named volumes, because a clone must not write to
/// the paths of production. Pure.
/// </summary>
internal sealed class DrillMounts(SavedState state, IReadOnlyList<SavedVolume> saved)
{
    private const string SlotPlaceholder = "{{.Task.Slot}}";

    private readonly List<SavedVolume> _volumes = [];

    /// <summary>The data of the converted services, under the names that they mount now.</summary>
    public IEnumerable<SavedVolume> Volumes =>
        _volumes
            .GroupBy(static volume => (volume.Name, volume.NodeId))
            .Select(static same =>
                same.First() with
                {
                    Services = [.. same.SelectMany(static one => one.Services).Distinct()],
                }
            );

    public ServiceRecord Convert(ServiceRecord service)
    {
        string name = service.Spec.Name;
        SavedVolume[] own = [.. saved.Where(volume => volume.Services.Contains(name))];
        _volumes.AddRange(own.Where(static volume => volume.Kind == PlaceKind.Volume));
        List<Mount> mounts =
        [
            .. service.Spec.Container.Mounts.Select(mount => ConvertBind(service, mount.AsBind(), own) ?? mount),
        ];
        foreach (
            IGrouping<string, SavedVolume> ofTarget in own.Where(static one => one.Kind == PlaceKind.Anonymous)
                .GroupBy(static one => one.Path)
        )
        {
            mounts.RemoveAll(mount => mount.Target.TrimEnd('/') == ofTarget.Key);
            mounts.Add(
                MountOfEach(service, ofTarget.Key, [.. ofTarget.Select(static volume => (volume, volume.Slot))])
            );
        }

        return service with
        {
            Spec = service.Spec with { Container = service.Spec.Container with { Mounts = [.. mounts] } },
        };
    }

    private static Mount MountOf(string volume, string target, string subpath) =>
        new()
        {
            Type = MountType.Volume,
            Source = volume,
            Target = target,
            Subpath = subpath,
            NoCopy = true,
        };

    /// <summary>Returns null if the backup has no files for the mount.</summary>
    private Mount? ConvertBind(ServiceRecord service, Mount mount, SavedVolume[] own)
    {
        if (mount is not { Type: MountType.Bind, Data: not DataUse.Scratch })
        {
            return null;
        }

        if (mount.IsOfEachTask() || mount.IsOfEachNode())
        {
            (SavedVolume, int)[] found =
            [
                .. from volume in own
                from slot in new RestoredNames(state).FindSlots(volume, service, mount).Take(1)
                select (volume, mount.IsOfEachTask() && !service.Spec.Mode.IsGlobal() ? slot : 0),
            ];
            return found.Length == 0
                ? null
                : MountOfEach(service, mount.Target, found) with
                {
                    ReadOnly = mount.ReadOnly,
                };
        }

        // A service that only reads a directory finds it among the data of the one that writes there.
        string source = DataInventory.SourceOf(mount, service, slot: 1, state.Nodes[0]) ?? "";
        SavedVolume[] around = [.. (mount.ReadOnly ? saved : own).Where(volume => volume.Covers(source))];
        if (around is not [var first, ..])
        {
            return null;
        }

        string name = SavedVolume.NameOf($"bind{first.Path}");
        _volumes.AddRange(
            around
                .Where(one => one.Path == first.Path)
                .Select(one => one with { Name = name, Services = [service.Spec.Name] })
        );
        string subpath = first.IsFile
            ? SavedVolume.FileName
            : $"{source[first.Path.Length..]}/{mount.Subpath}".Trim('/');
        return MountOf(name, mount.Target, subpath) with { ReadOnly = mount.ReadOnly };
    }

    /// <summary>Returns a mount that gives each slot its own data, or with slot 0 each node.</summary>
    private Mount MountOfEach(ServiceRecord service, string target, (SavedVolume Volume, int Slot)[] found)
    {
        string name = SavedVolume.NameOf(service.Spec.Name + target);
        foreach ((SavedVolume volume, int slot) in found)
        {
            // Scaling down leaves gaps among the slots of the original, and a new service has none.
            int rank = 1 + found.Count(other => other.Slot < slot);
            _volumes.Add(volume with { Name = slot == 0 ? name : $"{name}-{rank}", Services = [service.Spec.Name] });
        }

        string source = found[0].Slot == 0 ? name : $"{name}-{SlotPlaceholder}";
        return MountOf(source, target, found[0].Volume.IsFile ? SavedVolume.FileName : "");
    }
}
