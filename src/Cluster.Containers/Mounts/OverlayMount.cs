using WireMount = Cluster.Containers.Wire.Types.Mount;

namespace Cluster.Containers.Mounts;

/// <summary>
/// A container's root without its own changes, derived from the snapshotter's mounts: one directory, or the overlay's
/// layers, topmost first. Paths are relative to <paramref name="Base"/> where possible, so that they fit in the
/// kernel's one page of mount options.
/// </summary>
internal sealed record OverlayMount(string Base, IReadOnlyList<string> Layers)
{
    private const string LowerKey = "lowerdir=", UpperKey = "upperdir=", WorkKey = "workdir=";

    /// <summary>
    /// The directory that holds the container's changes. Without lower layers, it is the topmost one.
    /// </summary>
    public string Written => Upper.Length > 0 ? Upper : Topmost;

    /// <summary>The overlay's scratch directory, or an empty string if there are no lower layers.</summary>
    public string Work { get; private init; } = "";

    private string Upper { get; init; } = "";

    public static OverlayMount Of(IReadOnlyList<WireMount> mounts)
    {
        if (mounts.Count != 1) throw new IOException($"the snapshotter gave {mounts.Count} mounts, one was expected");
        WireMount mount = mounts[0];
        if (mount.Type.Equals("bind", StringComparison.Ordinal)) return new OverlayMount("/", [mount.Source]);
        string lower = mount.Options.FirstOrDefault(option => option.StartsWith(LowerKey, StringComparison.Ordinal))
            ?? throw new IOException($"the snapshotter gave a mount of type {mount.Type} without lower directories");
        string[] layers = lower[LowerKey.Length..].Split(':');
        string shared = CommonDirectory(layers);
        return new OverlayMount(shared, shared.Length <= 1 ? layers : [.. layers.Select(layer => layer[(shared.Length + 1)..])])
        {
            Upper = OptionOf(mount, UpperKey), Work = OptionOf(mount, WorkKey),
        };
    }

    public string Options => LowerKey + string.Join(':', Layers);

    /// <summary>The topmost layer. All layers and the upper directory are on its file system.</summary>
    public string Topmost => Path.Combine(Base, Layers[0]);

    /// <summary>Must run on a thread with its own working directory.</summary>
    public void MountAt(string mountPoint, nuint flags)
    {
        if (Layers.Count == 1)
        {
            // An overlay needs more than one layer, and a bind mount takes flags only on a remount.
            Interop.Mount(Path.Combine(Base, Layers[0]), mountPoint, "", Interop.MsBind, "");
            Interop.Mount("", mountPoint, "", Interop.MsBind | Interop.MsRemount | flags, "");
            return;
        }

        Interop.ChangeDirectory(Base);
        Interop.Mount("overlay", mountPoint, "overlay", flags, Options);
    }

    /// <summary>
    /// Mounts the root writable, including the container's changes. Must run on a thread with its own working
    /// directory.
    /// </summary>
    public void MountWritableAt(string mountPoint)
    {
        if (Upper.Length == 0)
        {
            Interop.Mount(Path.Combine(Base, Layers[0]), mountPoint, "", Interop.MsBind, "");
            return;
        }

        Interop.ChangeDirectory(Base);
        Interop.Mount("overlay", mountPoint, "overlay", Interop.MsNoDevices, $"{Options},{UpperKey}{Upper},{WorkKey}{Work}");
    }

    private static string OptionOf(WireMount mount, string key) =>
        mount.Options.FirstOrDefault(option => option.StartsWith(key, StringComparison.Ordinal))?[key.Length..] ?? "";

    /// <summary>Returns the deepest directory that contains all the paths, or "/" if there is no other.</summary>
    private static string CommonDirectory(string[] paths)
    {
        string shared = Path.GetDirectoryName(paths[0]) ?? "/";
        while (shared.Length > 1 && !paths.All(path => path.StartsWith(shared + "/", StringComparison.Ordinal)))
            shared = Path.GetDirectoryName(shared) ?? "/";
        return shared;
    }
}
