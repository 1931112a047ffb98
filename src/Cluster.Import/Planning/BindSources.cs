using Cluster.Import.Source;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Model.Validation;
using Cluster.Model.Volumes;

namespace Cluster.Import.Planning;

/// <summary>Tells where the paths that services mount from their nodes are, and which of them can be copied. Pure.</summary>
/// <param name="accepted">The paths that the user has provided on the new nodes.</param>
internal sealed class BindSources(SourceState source, NodeMap nodes, IReadOnlyList<string> accepted)
{
    /// <summary>The system paths that mean the same on any machine. For the others, such as Docker's socket, the user must say so.</summary>
    private static readonly string[] OfEveryMachine =
    [
        "/dev",
        "/proc",
        "/sys",
        "/etc/localtime",
        "/etc/timezone",
        "/lib/modules",
    ];

    /// <summary>Returns the path that a mount takes from its node, or null.</summary>
    public static string? PathOf(Mount mount) =>
        mount switch
        {
            { Type: MountType.Bind } => mount.Source,
            { Storage: { IsOfNode: true } or { IsDirectory: true, Device.Length: > 0 } } => mount.Storage.Device,
            _ => null,
        };

    public bool IsProvided(string path) =>
        path == "/" || OfEveryMachine.Concat(accepted).Any(parent => HostPaths.Contains(parent.TrimEnd('/'), path));

    /// <summary>Returns the old nodes on which the service runs or may have run.</summary>
    public IReadOnlyList<SourceNode> MachinesOf(ServiceSpec service) =>
        UsedNodesOf(service) is [_, ..] used ? used : source.Nodes;

    /// <summary>Returns one of them whose successor is another machine, or null.</summary>
    public SourceNode? FindLeftMachine(ServiceSpec service) =>
        MachinesOf(service).FirstOrDefault(old => nodes.SameMachine(old) != nodes.Successors[old.Id]);

    /// <summary>Returns what is copied for the mount, from each node. Empty if it stays as it is.</summary>
    public SourcePath[] ToCopy(ServiceSpec service, Mount mount)
    {
        bool isNeeded =
            mount.Type == MountType.Bind && !IsProvided(mount.Source) && FindLeftMachine(service) is not null;
        return isNeeded && FindHindrance(service, mount) is null ? OriginalsOf(service, mount.Source) : [];
    }

    /// <summary>Says why the path of a mount cannot be copied, or returns null.</summary>
    public string? FindHindrance(ServiceSpec service, Mount mount)
    {
        if (mount.Type != MountType.Bind)
        {
            return $"the options of volume {mount.Source} name it";
        }

        if (mount.Source.Contains(TextRules.Placeholder, StringComparison.Ordinal))
        {
            return "it has a placeholder";
        }

        SourcePath[] originals = OriginalsOf(service, mount.Source);
        if (HostPaths.IsSystem(mount.Source) || originals.Any(static path => HostPaths.IsSystem(path.RealPath)))
        {
            return "it belongs to the node's system";
        }

        if (mount.Propagation is not (null or "private" or "rprivate"))
        {
            return "it propagates mounts";
        }

        return FindUncertainty(service, mount.Source, originals) ?? FindUncopyable(originals);
    }

    private static string? FindUncopyable(SourcePath[] originals)
    {
        if (originals.Any(static path => path is { IsDirectory: false, File: null }))
        {
            return "it is neither a file nor a directory";
        }

        if (originals.FirstOrDefault(static path => path.MayBeShared) is { } shared)
        {
            return $"it is on a file system of the type {shared.FileSystem}, which other machines may share";
        }

        bool isAlike = originals.DistinctBy(static path => (path.RealPath, path.IsDirectory)).Count() == 1;
        return isAlike ? null : "it leads to different places on the old nodes";
    }

    private string? FindUncertainty(ServiceSpec service, string path, SourcePath[] originals)
    {
        SourceNode[] used = UsedNodesOf(service);
        if (used.FirstOrDefault(node => source.FindPath(node, path) is null) is { } lacking)
        {
            return $"it does not exist on {lacking.Name}";
        }

        if (used.Length > 0)
        {
            return null;
        }

        bool isCertain = originals.Length == 1 && source.Nodes.All(static node => node.Failure is null);
        return isCertain ? null : "no task shows which node has the data";
    }

    private SourcePath[] OriginalsOf(ServiceSpec service, string path) =>
        [.. MachinesOf(service).Select(node => source.FindPath(node, path)).OfType<SourcePath>()];

    /// <summary>A replica that is between two tasks counts too, because its node may have the only copy of its data.</summary>
    private SourceNode[] UsedNodesOf(ServiceSpec service) =>
        [.. source.ReplicasOf(service.Name).Select(static replica => replica.Node).Distinct()];
}
