using Cluster.Api.V1;
using Task = System.Threading.Tasks.Task;

namespace Cluster.Agent.Build.Transfer;

/// <summary>
/// Writes the items of a transfer. Files become a tar archive, as a local client would send it, so no path or link is
/// ever resolved on this machine. Chunks that no file precedes are written as they are.
/// </summary>
internal sealed class ArchiveAssembler(Stream output)
{
    private static readonly byte[] Zeros = new byte[2 * TarHeader.BlockBytes];

    private TransferFile? _file;
    private long _writtenBytes;

    public async Task BeginFileAsync(TransferFile file, CancellationToken ct)
    {
        Validate(file);
        await EndFileAsync(ct);
        await output.WriteAsync(TarHeader.Of(file), ct);
        _file = file;
        _writtenBytes = 0;
    }

    public ValueTask WriteAsync(ReadOnlyMemory<byte> content, CancellationToken ct)
    {
        _writtenBytes += content.Length;
        if (_file is not null && _writtenBytes > _file.Size)
        {
            throw TransferErrors.Invalid($"{_file.Path} has more than its {_file.Size} bytes");
        }

        return output.WriteAsync(content, ct);
    }

    public async Task FinishAsync(CancellationToken ct)
    {
        if (_file is not null)
        {
            await EndFileAsync(ct);
            await output.WriteAsync(Zeros, ct);
        }
    }

    private ValueTask EndFileAsync(CancellationToken ct)
    {
        if (_writtenBytes != (_file?.Size ?? 0))
        {
            throw TransferErrors.Invalid($"the content before a file does not fit the size of '{_file?.Path}'");
        }

        return output.WriteAsync(Zeros.AsMemory(0, TarHeader.PaddingOf(_writtenBytes)), ct);
    }

    private static void Validate(TransferFile file)
    {
        bool isOutside = file.Path.StartsWith('/') || file.Path.Split('/').Contains("..");
        if (file.Path.Length == 0 || isOutside)
        {
            throw TransferErrors.Invalid($"the path '{file.Path}' is not inside the build context");
        }

        if (file.Path.Contains('\0') || file.LinkTarget.Contains('\0'))
        {
            throw TransferErrors.Invalid("a path contains a null character");
        }
    }
}
