namespace Cluster.Client.CommandLine;

/// <summary>A file that an argument names, or standard input for <c>-</c>.</summary>
internal static class InputFile
{
    private const string StandardInput = "-";

    /// <summary>Like <see cref="ReadAsync"/>, for text files written by users.</summary>
    public static async Task<string> ReadTextAsync(CliContext context, string path, int maxBytes, CancellationToken ct) =>
        TextFileDecoder.Decode(await ReadAsync(context, path, maxBytes, ct), path == StandardInput ? "standard input" : path).OrFail();

    /// <param name="path">The path of an existing file.</param>
    public static string ReadText(string path) => TextFileDecoder.Decode(File.ReadAllBytes(path), path).OrFail();

    /// <param name="context">Provides standard input.</param>
    /// <param name="path">The argument as given.</param>
    /// <param name="maxBytes">Larger input is rejected before it is fully read, because the file may be an endless
    /// device.</param>
    public static async Task<byte[]> ReadAsync(CliContext context, string path, int maxBytes, CancellationToken ct)
    {
        if (path != StandardInput && !File.Exists(path)) throw new CliException($"no such file '{path}': give a path, or - for standard input");
        await using Stream stream = path == StandardInput ? context.OpenInput() : File.OpenRead(path);
        byte[] buffer = new byte[maxBytes + 1];
        int count = await stream.ReadAtLeastAsync(buffer, buffer.Length, throwOnEndOfStream: false, ct);
        return count <= maxBytes
            ? buffer[..count]
            : throw new CliException($"{(path == StandardInput ? "standard input" : path)} exceeds the limit of {maxBytes} bytes");
    }
}
