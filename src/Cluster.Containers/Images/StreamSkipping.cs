namespace Cluster.Containers.Images;

internal static class StreamSkipping
{
    /// <summary>Reads and discards the given number of bytes.</summary>
    public static async Task SkipAsync(this Stream stream, long count, CancellationToken ct)
    {
        byte[] buffer = new byte[81920];
        for (long left = count; left > 0;)
        {
            int read = await stream.ReadAsync(buffer.AsMemory(0, (int)Math.Min(buffer.Length, left)), ct);
            left -= read > 0 ? read : throw new EndOfStreamException("it ends inside a blob");
        }
    }
}
