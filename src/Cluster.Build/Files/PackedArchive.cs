using System.Diagnostics;
using System.IO.Compression;
using Cluster.Agent.Hosting;
using Cluster.Containers.Archives;

namespace Cluster.Build.Files;

/// <summary>Decompresses archives. The framework knows gzip; the node's programs do bzip2, xz and zstd.</summary>
internal static class PackedArchive
{
    public const int MagicBytes = 10;

    /// <summary>The name of the program that packs so; null: the content is not packed.</summary>
    public static string? FormatOf(ReadOnlySpan<byte> start) => start switch
    {
        [0x1f, 0x8b, ..] => "gzip",
        [(byte)'B', (byte)'Z', (byte)'h', _, .. var block] when block.StartsWith("1AY&SY"u8) => "bzip2",
        [0xfd, .. var rest] when rest.StartsWith("7zXZ"u8) => "xz",
        [0x28, 0xb5, 0x2f, 0xfd, ..] => "zstd",
        _ => null,
    };

    /// <exception cref="InvalidDataException">The content is damaged.</exception>
    public static void Unpack(string format, Stream packed, Stream unpacked, long room)
    {
        if (format == "gzip")
        {
            using GZipStream plain = new(packed, CompressionMode.Decompress, leaveOpen: true);
            DiskBudget.Fill(unpacked, plain, room);
            return;
        }

        using Process process = Start(format);
        Thread feeder = new(() => Feed(packed, process)) { Name = "archive feeder", IsBackground = true };
        feeder.Start();
        try
        {
            DiskBudget.Fill(unpacked, process.StandardOutput.BaseStream, room);
            string errors = process.StandardError.ReadToEnd();
            process.WaitForExit();
            if (process.ExitCode != 0) throw new InvalidDataException(errors.Trim());
        }
        finally
        {
            process.Kill();
            feeder.Join();
        }
    }

    private static Process Start(string program)
    {
        string package = program == "xz" ? "xz-utils" : program;
        try
        {
            return Tool.Start(program, package, ["-d", "-c", "-q"]);
        }
        catch (MissingProgramException e)
        {
            throw new RuntimeException(
                $"the archive is compressed with {program}, which this node lacks: 'apt install {package}' adds it",
                IsTemporary: false, e);
        }
    }

    private static void Feed(Stream packed, Process process)
    {
        try
        {
            using Stream input = process.StandardInput.BaseStream;
            packed.CopyTo(input);
        }
        catch (IOException)
        {
            // The program has ended early, and its exit code tells why.
        }
    }
}
