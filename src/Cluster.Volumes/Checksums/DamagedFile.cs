using System.Globalization;
using System.Text;
using Cluster.Model.Validation;
using Cluster.Volumes.Snapshots;

namespace Cluster.Volumes.Checksums;

/// <summary>A file of a snapshot whose content is not what the manifest says.</summary>
/// <param name="Entry">The file.</param>
/// <param name="Fault">One of the constants, or another predicate that follows the file's name.</param>
internal sealed record DamagedFile(TreeEntry Entry, string Fault)
{
    public const string Missing = "is missing";
    public const string WrongSize = "has the wrong size";
    public const string WrongChecksum = "does not match its checksum";

    private const int ShownFiles = 3;

    /// <summary>A content file that is gone or cut short says nothing about the blocks that it shares with a live file.</summary>
    public bool MayAffectLiveFile => Fault is not (Missing or WrongSize);

    /// <summary>Such as "file /base/1 is missing; file /log has the wrong size".</summary>
    public static string Describe(IReadOnlyCollection<DamagedFile> files)
    {
        string shown = string.Join("; ", files.Take(ShownFiles).Select(static file => file.Describe()));
        int hidden = files.Count - ShownFiles;
        return hidden > 0 ? string.Create(CultureInfo.InvariantCulture, $"{shown}; and {hidden} more") : shown;
    }

    public static InvalidDataException ErrorOf(string snapshot, IReadOnlyCollection<DamagedFile> files) =>
        new($"snapshot {snapshot} is damaged: {Describe(files)}");

    private string Describe()
    {
        // Paths are raw bytes, and begin with the root's dot.
        string path = Encoding.UTF8.GetString(Encoding.Latin1.GetBytes(Entry.Path[1..]));
        return $"file {TextRules.Printable(path)} {Fault}";
    }
}
