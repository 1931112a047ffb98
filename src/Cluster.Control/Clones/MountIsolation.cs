using System.Text.RegularExpressions;
using Cluster.Model.Clones;
using Cluster.Model.Validation;

namespace Cluster.Control.Clones;

/// <summary>Gives a service the clone's volumes, and leaves out the mounts through which it could change other data.</summary>
internal sealed partial class MountIsolation(IsolationContext clone, ServiceSpec service)
{
    /// <summary>Where sockets and devices usually are. A read-only mount does not protect those.</summary>
    private static readonly string[] RuntimeDirectories =
    [
        "/dev",
        "/proc",
        "/run",
        "/sys",
        "/tmp",
        "/var/lib",
        "/var/run",
        "/var/spool",
        "/var/tmp",
    ];

    public ServiceSpec Apply() =>
        service with
        {
            Container = service.Container with
            {
                Mounts = [.. service.Container.Mounts.Select(Isolate).OfType<Mount>()],
            },
        };

    [GeneratedRegex(@"\{\{ *\.Service\.Name *\}\}")]
    private static partial Regex ServicePlaceholder();

    /// <summary>Whether one of the paths is the other, or is below it.</summary>
    private static bool Overlap(string one, string other) =>
        one.Split('/', StringSplitOptions.RemoveEmptyEntries)
            .Zip(other.Split('/', StringSplitOptions.RemoveEmptyEntries))
            .All(static parts => parts.First == parts.Second);

    private Mount? Isolate(Mount mount) =>
        mount switch
        {
            { Type: MountType.Tmpfs or MountType.Image } => mount,
            { Type: MountType.Bind } => IsolateBind(mount),
            { Type: MountType.Volume } when !IsShared(mount) => OwnVolume(mount),
            _ => LeaveOut(mount, "it is shared storage, which has no local snapshots"),
        };

    /// <summary>The mount of an external volume does not show that the volume is a share.</summary>
    private bool IsShared(Mount mount) =>
        mount.Storage is { } storage
            ? storage.FileSystem != "tmpfs" || storage.OptionList.Any(static option => option is "bind" or "rbind")
            : clone.View.Nodes.Any(node => node.Description.Inventory.IsShare(mount.Source));

    private Mount OwnVolume(Mount mount)
    {
        if (mount.Source.Length == 0)
        {
            return mount;
        }

        // Copies are named after the volumes of the original service.
        string source = ServicePlaceholder().Replace(mount.Source, _ => clone.Names.OriginalOf(service.Name));
        string own = clone.Names.Of(source);
        IEnumerable<string> longerNames = clone.View.Stacks.Select(static stack => stack.Name).Where(clone.Names.IsOwn);
        if (longerNames.FirstOrDefault(name => own.StartsWith($"{name}_", StringComparison.Ordinal)) is { } other)
        {
            clone.Refuse(service, $"the name of volume {own} belongs to stack {other}: rename the volume");
        }

        return mount with
        {
            Source = own,
            IsExternal = mount.IsExternal && mount.Data != DataUse.Scratch,
            VolumeLabels = CloneNames.Relabel(mount.VolumeLabels, clone.Names.VolumeLabels),
        };
    }

    private Mount? IsolateBind(Mount mount)
    {
        bool isAllowed = clone.Info.Allowances.Binds.Contains(mount.Source);
        if (!isAllowed && mount is { Data: DataUse.Scratch, ReadOnly: false })
        {
            clone.Note(service, $"an empty volume instead of {mount.Source} at {mount.Target}: it is scratch");
            return new Mount
            {
                Type = MountType.Volume,
                Source = "",
                Target = mount.Target,
                Data = DataUse.Scratch,
            };
        }

        if (!isAllowed && FindRisk(mount) is { } risk)
        {
            string advice = clone.Info.IsFromBackup ? "" : " ('stack clone --allow-bind' keeps it, read-only)";
            return LeaveOut(mount, risk + advice);
        }

        if (!mount.ReadOnly)
        {
            clone.Note(service, $"no write access to {mount.Source}");
        }

        return mount with
        {
            ReadOnly = true,
            Propagation = null,
        };
    }

    private string? FindRisk(Mount bind)
    {
        if (!bind.ReadOnly)
        {
            return "it is a writable bind mount";
        }

        string path = bind.Source;
        bool mayHaveSocket =
            path.Contains("sock", StringComparison.OrdinalIgnoreCase)
            || path.Contains(TextRules.Placeholder, StringComparison.Ordinal)
            || RuntimeDirectories.Any(directory => Overlap(directory, path))
            || IsWrittenByService(path);
        return mayHaveSocket ? "it may contain a socket" : null;
    }

    private bool IsWrittenByService(string path) =>
        clone
            .View.Services.SelectMany(static other => other.Spec.Container.Mounts)
            .Any(mount => mount is { Type: MountType.Bind, ReadOnly: false } && Overlap(mount.Source, path));

    private Mount? LeaveOut(Mount mount, string reason)
    {
        clone.Note(service, $"no mount of {mount.Source} at {mount.Target}: {reason}");
        return null;
    }
}
