using System.Text;

namespace Cluster.Containers.Volumes;

/// <summary>
/// A small text file beside the volumes, which is replaced atomically and durably. Its first line is a magic word and
/// a version, and each further line is a key and a value. Callers write one file of a kind at a time.
/// </summary>
/// <param name="directory">The directory of volumes.</param>
/// <param name="magic">Names the kind of file.</param>
internal sealed class RecordLines(string directory, string magic)
{
    private const string Version = "1";

    /// <summary>Returns null if the file does not exist. A damaged file has no records.</summary>
    /// <exception cref="IOException">The file cannot be read, or a later release has written it.</exception>
    public List<Line>? Read(string name)
    {
        string path = Path.Combine(directory, name);
        if (!File.Exists(path))
        {
            return null;
        }

        List<Line> lines = [];
        foreach (string text in File.ReadAllLines(path))
        {
            if (text.Split(' ', 2) is [var key, var value])
            {
                lines.Add(new Line(key, value));
            }
        }

        if (lines.Count == 0 || lines[0].Key != magic)
        {
            return [];
        }

        return lines[0].Value == Version
            ? lines[1..]
            : throw new IOException($"{path} has version {lines[0].Value}, which this release does not know");
    }

    /// <param name="name">The file.</param>
    /// <param name="linesOf">Gets the path at which the new file exists until it is complete.</param>
    public void Write(string name, Func<string, IEnumerable<Line>> linesOf)
    {
        string unfinished = Path.Combine(directory, $".unfinished-{magic}");
        File.Delete(unfinished);
        using (FileStream file = new(unfinished, FileMode.CreateNew, FileAccess.Write))
        {
            IEnumerable<Line> lines = linesOf(unfinished).Prepend(new Line(magic, Version));
            file.Write(Encoding.UTF8.GetBytes(string.Concat(lines.Select(line => $"{line.Key} {line.Value}\n"))));
            file.Flush(flushToDisk: true);
        }

        Interop.Rename(unfinished, Path.Combine(directory, name));
        Interop.Sync(directory);
    }

    /// <param name="Key">Has no spaces.</param>
    /// <param name="Value">The rest of the line.</param>
    internal readonly record struct Line(string Key, string Value);
}
