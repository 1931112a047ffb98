using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Cluster.LabTests.Labs;

/// <summary>
/// Looks for 32 random bytes in files, in what is known of processes and in their memory: as they are, in hexadecimal, in
/// base64, and in base64 of the hexadecimal text.
/// </summary>
internal sealed partial class MarkerSearch
{
    private const int BlockBytes = 4 << 20, SeekData = 3;

    private readonly IReadOnlyList<byte[]> _forms;
    private readonly int _longest;

    /// <param name="marker">The bytes.</param>
    public MarkerSearch(byte[] marker)
    {
        Text = Convert.ToHexStringLower(marker);
        var text = Encoding.ASCII.GetBytes(Text);
        _forms =
        [
            marker,
            text,
            Encoding.ASCII.GetBytes(Convert.ToHexString(marker)),
            Encoding.Unicode.GetBytes(Text),

            // In the middle of other bytes, base64 has three alignments; the digits at the ends depend on what is beside.
            .. new[] { marker, text }.SelectMany(bytes => Enumerable.Range(0, 3).Select(shift => Inner(bytes, shift))),
        ];
        _longest = _forms.Max(form => form.Length);
    }

    /// <summary>The marker as a label has it.</summary>
    public string Text { get; }

    /// <summary>The files that hold it in any form. Where something writes meanwhile, what it writes may be missed.</summary>
    public async Task<IReadOnlyList<string>> FilesBelowAsync(string directory, CancellationToken ct)
    {
        // Only what is on this disk and has content: no pipe, which would wait for a writer, and no name of a namespace.
        var files = (await Command.RunAsync("find", [directory, "-ignore_readdir_race", "-xdev", "-type", "f", "-size", "+0"], ct)).OrThrow().Lines;
        var block = new byte[BlockBytes];
        return [.. files.Where(file => IsIn(file, block))];
    }

    private bool IsIn(string path, byte[] block)
    {
        try
        {
            using var file = File.Open(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
            return IsIn(file, block);
        }
        catch (IOException)
        {
            // A database of containerd's, which is locked while that runs: for programs that look at locks, as ours are.
            using var cat = Process.Start(new ProcessStartInfo("cat", [path]) { RedirectStandardOutput = true })!;
            if (IsIn(cat.StandardOutput.BaseStream, block))
            {
                return true;
            }

            cat.WaitForExit();
            return cat.ExitCode == 0 || !File.Exists(path) ? false : throw new IOException($"{path} cannot be read");
        }
    }

    private bool IsIn(Stream content, byte[] block)
    {
        for (var kept = 0; ;)
        {
            var read = content.ReadAtLeast(block.AsSpan(kept), block.Length - kept, throwOnEndOfStream: false);
            var searched = block.AsSpan(0, kept + read);
            if (IsIn(searched))
            {
                return true;
            }

            if (kept + read < block.Length)
            {
                return false;
            }

            // What is cut in two by the end of the block.
            kept = _longest;
            searched[^kept..].CopyTo(block);

            // The image of a pool of volumes is as large as the disk, and nearly all of it is holes.
            if (content is FileStream file && !searched[^kept..].ContainsAnyExcept((byte)0))
                file.Position = Seek(file.SafeFileHandle, file.Position, SeekData) is var data and >= 0 ? data : file.Length;
        }
    }

    [LibraryImport("libc", EntryPoint = "lseek")]
    private static partial long Seek(SafeFileHandle file, long offset, int whence);

    private bool IsIn(ReadOnlySpan<byte> bytes)
    {
        if (!bytes.ContainsAnyExcept((byte)0))
        {
            return false;
        }

        foreach (var form in _forms)
        {
            if (bytes.IndexOf(form) >= 0)
            {
                return true;
            }
        }

        return false;
    }

    private static byte[] Inner(byte[] bytes, int shift)
    {
        var digits = Convert.ToBase64String([.. new byte[shift], .. bytes]);
        return Encoding.ASCII.GetBytes(digits[4..^4]);
    }
}
