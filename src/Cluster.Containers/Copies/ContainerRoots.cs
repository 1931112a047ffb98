using Cluster.Agent.Hosting;
using Cluster.Containers.Files;
using Cluster.Containers.Images;
using Cluster.Containers.Mounts;
using Cluster.Containers.Runtime;
using Cluster.Containers.Spec;
using Cluster.Containers.Wire.Tasks;
using Cluster.Model.Parsing;
using Google.Protobuf.Collections;
using Microsoft.Win32.SafeHandles;
using WireMount = Cluster.Containers.Wire.Types.Mount;

namespace Cluster.Containers.Copies;

/// <summary>
/// Opens containers' file systems. A running container's is reached through its process. A stopped container's is
/// mounted as for its next start, with its volumes, in a private mount namespace that ends with its last handle.
/// </summary>
internal sealed class ContainerRoots(
    ImageStore images, TaskSnapshots snapshots, MountMaker mountMaker, EtcFiles files, TaskCalls tasks, Cgroups cgroups)
{
    private const string Bind = "bind";

    public Task<ContainerSize> MeasureAsync(TaskId taskId, CancellationToken ct) => snapshots.MeasureAsync(taskId.ToString(), ct);

    /// <summary>Volumes are not compared.</summary>
    public async Task<IReadOnlyList<FileChange>> CompareAsync(ContainerPlan plan, CancellationToken ct)
    {
        OverlayMount root = OverlayMount.Of(await PrepareAsync(plan, await images.FindAsync(plan.Container.Image, ct), ct));
        return await ImageRoot.VisitAsync<IReadOnlyList<FileChange>>(root, files.MountPoint(plan.TaskId), image =>
        {
            using SafeFileHandle written = Interop.OpenDirectoryPath(root.Written);
            return [.. new WrittenFiles(image, written).In()];
        });
    }

    public async Task<IContainerFiles> OpenAsync(ContainerPlan plan, CancellationToken ct)
    {
        if (await tasks.GetAsync(plan.TaskId.ToString(), ct) is { Pid: > 0 } process && process.Status != Status.Stopped
            && TryOpenRunning(plan.TaskId, (int)process.Pid) is { } running) return running;
        if (plan.MustRun)
        {
            throw new RuntimeException(
                $"container {plan.TaskName} is not running: a task has its files only while it runs",
                    IsTemporary: false);
        }

        ImageLayers image = await images.FindAsync(plan.Container.Image, ct);
        OverlayMount root = OverlayMount.Of(await PrepareAsync(plan, image, ct));
        MountPlan wanted = MountPlan.Of(plan, image.Config);
        using IDisposable held = mountMaker.Hold(wanted);
        List<OciMount> mounts = await mountMaker.MakeAsync(plan.TaskId, wanted, root, ct);
        try
        {
            return await IsolatedThread.RunAsync("container files", () => MountAt(files.MountPoint(plan.TaskId), root, mounts));
        }
        finally
        {
            mountMaker.Finish(plan.TaskId);
        }
    }

    /// <summary>Prepares the snapshot as the container's next start would.</summary>
    private async Task<RepeatedField<WireMount>> PrepareAsync(ContainerPlan plan, ImageLayers image, CancellationToken ct)
    {
        RepeatedField<WireMount> root = await snapshots.PrepareAsync(plan.TaskId, plan.TaskId.ToString(), image, ct);
        await snapshots.KeepAsync(plan.TaskId, ImageReference.Parse(plan.Container.Image).Value.Digest!, ct);
        files.MakeDirectory(plan.TaskId);
        return root;
    }

    /// <summary>Returns null if the container has exited; its pid may have been reused.</summary>
    private ContainerFiles? TryOpenRunning(TaskId taskId, int pid)
    {
        SafeFileHandle? root = null;
        try
        {
            root = Interop.OpenDirectoryPath($"/proc/{pid}/root");
            if (cgroups.Holds(taskId, pid)) return new ContainerFiles(root, mounts: null, absent: []);
        }
        catch (IOException)
        {
            // It has ended.
        }

        root?.Dispose();
        return null;
    }

    private static ContainerFiles MountAt(string point, OverlayMount overlay, IReadOnlyList<OciMount> mounts)
    {
        Interop.LeaveMountNamespace();
        overlay.MountWritableAt(point);
        SafeFileHandle root = Interop.OpenDirectoryPath(point);
        ILookup<bool, OciMount> byKind =
            mounts.OrderBy(static mount => mount.Destination, StringComparer.Ordinal).ToLookup(static mount => mount.Type == Bind);
        foreach (OciMount mount in byKind[true]) MountIn(root, mount);
        return new ContainerFiles(root, Interop.OpenMountNamespace(), [.. byKind[false].Select(static mount => mount.Destination)]);
    }

    private static void MountIn(SafeFileHandle root, OciMount mount)
    {
        bool isDirectory = Directory.Exists(mount.Source);
        string above = mount.Destination[..mount.Destination.LastIndexOf('/')], name = mount.Destination[(above.Length + 1)..];
        using (SafeFileHandle directory = RootedPath.EnsureDirectory(root, isDirectory ? mount.Destination : above))
        {
            // Never follow a link, which another container with the same volume could create meanwhile.
            if (!isDirectory && Interop.Look(directory, name) is null)
                File.OpenHandle(RootedPath.Of(directory, name), FileMode.CreateNew, FileAccess.Write).Dispose();
        }

        using (SafeFileHandle place = Open()) Interop.Mount(mount.Source, Interop.PathOf(place), "", Interop.MsBind | Interop.MsRecursive, "");
        if (!mount.Options.Contains("ro", StringComparer.Ordinal)) return;
        using SafeFileHandle mounted = Open();
        Interop.MakeReadOnly(mounted);

        SafeFileHandle Open() => Interop.OpenInRoot(root, "." + mount.Destination, Interop.OpenPath)
            ?? throw new IOException($"{mount.Destination} of the container cannot be mounted");
    }
}
