using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Containers.Runtime;

/// <summary>
/// Captures a health check's output in a plain file that the shim appends to, so that nothing blocks. Only the end
/// matters, so a long file is truncated periodically.
/// </summary>
internal sealed class CheckOutput : IDisposable
{
    private const long LongestFile = 64 << 10;
    private const int KeptBytes = 4 * HealthResult.LongestOutput; // a character has up to 4

    private readonly SafeFileHandle _file;
    private byte[] _cut = [];

    public CheckOutput(string path)
    {
        Path = path;
        _file = File.OpenHandle(path, FileMode.Create, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete);
    }

    public string Path { get; }

    /// <summary>
    /// Another path to the same file, for stderr. If both outputs have the same path, the shim closes the file as soon
    /// as one ends, and the other's remaining output is lost.
    /// </summary>
    public string ErrorPath => System.IO.Path.Join(System.IO.Path.GetDirectoryName(Path), ".", System.IO.Path.GetFileName(Path));

    /// <summary>Frees the space of everything except the end.</summary>
    public void Trim()
    {
        if (RandomAccess.GetLength(_file) <= LongestFile) return;
        _cut = ReadEnd();
        RandomAccess.SetLength(_file, 0);
    }

    /// <summary>Returns the end of the output as one line, suitable for a table.</summary>
    public string LastPart() => InOneLine([.. _cut, .. ReadEnd()]);

    public void Dispose()
    {
        _file.Dispose();
        File.Delete(Path);
    }

    internal static string InOneLine(ReadOnlySpan<byte> output)
    {
        string text = Encoding.UTF8.GetString(output[Math.Max(0, output.Length - KeptBytes)..]);
        StringBuilder line = new(text.Length);
        foreach (char c in text)
        {
            bool isSpace = char.IsControl(c) || char.IsWhiteSpace(c) || c == '\uFFFD';
            if (!isSpace) line.Append(c);
            else if (line.Length > 0 && line[^1] != ' ') line.Append(' ');
        }

        string whole = line.ToString().TrimEnd();
        return whole.Length <= HealthResult.LongestOutput ? whole : string.Concat("...", whole.AsSpan(whole.Length - HealthResult.LongestOutput + 3));
    }

    private byte[] ReadEnd()
    {
        long length = RandomAccess.GetLength(_file);
        byte[] end = new byte[Math.Min(length, KeptBytes)];
        int read = RandomAccess.Read(_file, end, length - end.Length);
        return end[..read];
    }
}
