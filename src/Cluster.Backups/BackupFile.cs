using Cluster.Age;
using Cluster.Api.Storage;

namespace Cluster.Backups;

/// <summary>Reads a backup file, encrypted or not, without a daemon. The plaintext is never written anywhere.</summary>
internal sealed class BackupFile
{
    private const int BufferBytes = 1 << 20;

    private readonly string _path;
    private readonly bool _isArmored;
    private byte[]? _fileKey;

    public BackupFile(string path)
    {
        _path = path;
        using FileStream file = File.OpenRead(path);
        Span<byte> beginning = stackalloc byte[1024];
        beginning = beginning[..file.ReadAtLeast(beginning, beginning.Length, throwOnEndOfStream: false)];
        _isArmored = AgeArmor.IsBeginning(beginning);
        if (!_isArmored && !AgeHeader.IsBeginning(beginning)) return;
        using Stream encrypted = Open();
        Header = Explain(() => AgeHeader.Read(encrypted));
    }

    /// <summary>The encryption header, or null if the file is not encrypted.</summary>
    public AgeHeader? Header { get; }

    public long Bytes => new FileInfo(_path).Length;

    /// <returns>False if none of the identities can open the file.</returns>
    public bool Unlock(IEnumerable<IAgeIdentity> identities) => (_fileKey = Explain(() => Header!.Open(identities))) is not null;

    /// <summary>Reads and verifies the whole backup.</summary>
    public SnapshotHeader Check(CancellationToken ct)
    {
        using BackupCheck check = new(_path);
        using Stream content = OpenContent();
        byte[] buffer = new byte[BufferBytes];
        for (int count; (count = Explain(() => content.Read(buffer))) > 0;)
        {
            check.Add(buffer.AsSpan(0, count));
            ct.ThrowIfCancellationRequested();
        }

        return check.End();
    }

    /// <summary>Opens the plaintext from its beginning.</summary>
    public Stream OpenContent()
    {
        Stream file = Open();
        if (Header is null) return file;
        try
        {
            Explain(() => AgeHeader.Read(file));
            return Explain(() => new AgeReader(file, _fileKey!));
        }
        catch (CliException)
        {
            file.Dispose();
            throw;
        }
    }

    private Stream Open() => _isArmored ? new AgeArmor(File.OpenRead(_path)) : File.OpenRead(_path);

    private T Explain<T>(Func<T> read)
    {
        try
        {
            return read();
        }
        catch (AgeException e)
        {
            throw new CliException($"the backup {_path} cannot be opened: {e.Message}");
        }
    }
}
