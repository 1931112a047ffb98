using System.IO.Pipelines;

namespace Cluster.Rpc;

/// <summary>
/// Pipes content from a writer to a reader while it is being written, so that it is never entirely in memory.
/// </summary>
public static class WrittenContent
{
    /// <param name="writeAsync">Writes the content. If it fails, the reader gets the exception.</param>
    /// <param name="readAsync">Reads the content at its own pace. Anything that it leaves unread is discarded.</param>
    public static async Task PassAsync(Func<Stream, Task> writeAsync, Func<Stream, Task> readAsync)
    {
        Pipe pipe = new();
        Task writing = WriteAsync(writeAsync, pipe.Writer);
        try
        {
            await using Stream content = pipe.Reader.AsStream();
            await readAsync(content);
        }
        finally
        {
            await writing;
        }
    }

    /// <summary>Never throws.</summary>
    private static async Task WriteAsync(Func<Stream, Task> writeAsync, PipeWriter writer)
    {
        try
        {
            await using (Stream content = writer.AsStream(leaveOpen: true)) await writeAsync(content);
            await writer.CompleteAsync();
        }
        catch (Exception e)
        {
            await writer.CompleteAsync(e);
        }
    }
}
