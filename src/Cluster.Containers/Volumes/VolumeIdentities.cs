using System.Globalization;
using Microsoft.Win32.SafeHandles;
using Line = Cluster.Containers.Volumes.RecordLines.Line;

namespace Cluster.Containers.Volumes;

/// <summary>
/// Keeps the identity of each named volume in a file next to it, where applications do not see it. The file maps trees
/// to identities, and the volume has that of the tree which bears its name now. So one rename changes content and
/// identity together, and a directory that somebody has created anew is unknown and gets a new id. Thread-safe.
/// </summary>
/// <remarks>
/// A directory is recognized by its inode, and a tree in the pool by the target of its link. Copying the state
/// directory changes all inodes. The file therefore also records its own inode: if that differs too, the file was
/// copied together with the volume, which keeps its identity.
/// </remarks>
/// <param name="directory">The directory of volumes.</param>
/// <param name="inherited">Returns the identity that an older release has kept for a volume, or none.</param>
internal sealed class VolumeIdentities(string directory, Func<string, StoredIdentity> inherited)
{
    private const string Prefix = ".identity-";
    private const string SelfKey = "self";
    private const string CurrentKey = "current";

    /// <summary>Former trees are remembered, because one may return, as when its disk is mounted late.</summary>
    private const int MaxTrees = 8;

    private readonly RecordLines _files = new(directory, "cluster-volume-identity");
    private readonly Lock _lock = new();

    /// <summary>Gives the volume an identity if it has none yet. Returns none if there is no such volume.</summary>
    /// <exception cref="IOException">The identity cannot be read or stored.</exception>
    public StoredIdentity Of(string name)
    {
        lock (_lock)
        {
            return Review(name).Identity;
        }
    }

    /// <summary>
    /// Must be called before a volume is created, so that it does not pass for a copy of a predecessor that was lost.
    /// </summary>
    public void NoteAbsence(string name)
    {
        if (HasFile(name))
        {
            Of(name);
        }
    }

    /// <summary>Finds the lost volumes and the copied ones, before anything can change them.</summary>
    public void ReviewAll()
    {
        foreach (string path in Directory.GetFiles(directory, Prefix + "*"))
        {
            Of(Path.GetFileName(path)[Prefix.Length..]);
        }
    }

    /// <summary>
    /// Raises the generation of a volume that has arrived from another node, or is below the minimum. Returns whether
    /// it did.
    /// </summary>
    public bool BeginUse(string name, long minimum)
    {
        if (!HasFile(name))
        {
            return false;
        }

        lock (_lock)
        {
            Trees trees = Review(name);
            if (
                trees.Identity.IsNone
                || (trees.Identity.NextGeneration == 0 && trees.Identity.Identity.Generation >= minimum)
            )
            {
                return false;
            }

            Write(name, trees.With(trees.Current, trees.Identity.Raise(minimum)));
            return true;
        }
    }

    /// <summary>Changes content and identity in one step, also if the power fails.</summary>
    /// <param name="name">The volume.</param>
    /// <param name="spare">The path of the new tree.</param>
    /// <param name="identity">The identity of the new tree.</param>
    /// <param name="swap">Durably gives the tree the volume's name.</param>
    public void Replace(string name, string spare, StoredIdentity identity, Action swap)
    {
        lock (_lock)
        {
            Trees before = Review(name);
            string tree = KeyOf(spare) ?? throw new DirectoryNotFoundException($"{spare} is gone");
            Trees both = before.With(tree, identity);
            Write(name, both);
            swap();
            TryWrite(name, both.Without(before.Current) with { Current = tree });
        }
    }

    /// <summary>Removes the volume, which must also work on a full disk.</summary>
    /// <param name="name">The volume.</param>
    /// <param name="remove">Durably takes the name from the volume's tree.</param>
    public void Remove(string name, Action remove)
    {
        lock (_lock)
        {
            remove();
            File.Delete(Path.Combine(directory, Prefix + name));
        }
    }

    private bool HasFile(string name) => File.Exists(Path.Combine(directory, Prefix + name));

    /// <summary>Brings the file in line with the tree that has the volume's name.</summary>
    private Trees Review(string name)
    {
        string tree = KeyOf(Path.Combine(directory, name)) ?? "";
        List<Line>? lines = _files.Read(Prefix + name);
        Trees stored = Trees.Parse(lines ?? []);
        string? self = lines?.Find(line => line.Key == SelfKey).Value;
        bool isCopy = self is not null && self != InodeKeyOf(Path.Combine(directory, Prefix + name));
        if (stored.Current == tree && !isCopy && (tree.Length == 0 || !stored.Identity.IsNone))
        {
            return stored;
        }

        Trees trees = stored with { Current = tree };
        if (tree.Length > 0 && trees.Identity.IsNone)
        {
            StoredIdentity known = isCopy ? stored.Identity : default;
            if (lines is null)
            {
                known = inherited(name);
            }

            trees = trees.With(tree, known.IsNone ? StoredIdentity.New() : known);
        }

        Write(name, trees);
        return trees;
    }

    private void Write(string name, Trees trees) =>
        _files.Write(Prefix + name, path =>
            [new Line(SelfKey, InodeKeyOf(path)), new Line(CurrentKey, trees.Current), .. trees.Known]
        );

    private void TryWrite(string name, Trees trees)
    {
        try
        {
            Write(name, trees);
        }
        catch (IOException)
        {
            // The file knows the new tree already, and the next review completes it.
        }
    }

    /// <summary>Returns null if there is no tree. A link into the pool counts even while that is unavailable.</summary>
    private static string? KeyOf(string path)
    {
        if (VolumeStore.IsLostLink(path))
        {
            return null;
        }

        if (VolumeStore.TreeOf(path) is { } tree)
        {
            return $"pool:{Path.GetFileName(tree)}";
        }

        return Directory.Exists(path) ? InodeKeyOf(path) : null;
    }

    /// <summary>The time of birth tells apart the roots of two file systems, which have equal handles.</summary>
    private static string InodeKeyOf(string path)
    {
        string inode = Interop.FileHandleOf(path) ?? InodeNumberOf(path);
        return string.Create(CultureInfo.InvariantCulture, $"inode:{inode}:{Interop.BirthOf(path)?.Ticks}");
    }

    private static string InodeNumberOf(string path)
    {
        using SafeFileHandle file = Interop.OpenFile(path);
        return string.Create(CultureInfo.InvariantCulture, $"{Interop.InodeOf(file, "")?.Number}");
    }

    /// <param name="Current">The key of the tree that has the volume's name, or empty.</param>
    /// <param name="Known">The keys of trees with their identities, the newest first.</param>
    private sealed record Trees(string Current, List<Line> Known)
    {
        public StoredIdentity Identity => StoredIdentity.Parse(Known.Find(line => line.Key == Current).Value ?? "");

        public static Trees Parse(List<Line> lines) =>
            new(
                lines.Find(line => line.Key == CurrentKey).Value ?? "",
                lines.FindAll(line => line.Key is not (SelfKey or CurrentKey))
            );

        public Trees With(string tree, StoredIdentity identity)
        {
            IEnumerable<Line> others = Without(tree)
                .Known.OrderByDescending(line => line.Key == Current)
                .Take(MaxTrees - 1);
            return this with { Known = [new Line(tree, identity.ToString()), .. others] };
        }

        public Trees Without(string tree) => this with { Known = Known.FindAll(line => line.Key != tree) };
    }
}
