using System.Buffers.Binary;
using Cluster.Api.Codec;
using Cluster.Model.Hashing;
using Google.Protobuf;

namespace Cluster.Agent.Standalone;

/// <summary>
/// Stores records of one kind on this machine's disk, one file each: magic, version, checksum, content. A change
/// survives a crash once the method returns; until then the file is unchanged. One thread at a time may use each file.
/// </summary>
internal abstract class LocalFiles<TId, T>(string directory)
    where TId : struct, ITypedId<TId>
{
    private const uint Version = 1;
    private const string Unfinished = ".new";
    private const UnixFileMode OnlyOwner = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    /// <summary>The first bytes of each file.</summary>
    protected abstract ReadOnlySpan<byte> Magic { get; }

    private int HeaderBytes => Magic.Length + 4 + 4;

    /// <summary>
    /// Returns the readable records, and the reason for each unreadable one. Unreadable records must be left untouched.
    /// </summary>
    public (IReadOnlyList<T> Stored, IReadOnlyDictionary<TId, string> Unreadable) Load()
    {
        Directory.CreateDirectory(directory, OnlyOwner | UnixFileMode.UserExecute);
        List<T> stored = [];
        Dictionary<TId, string> unreadable = [];
        foreach (string path in Directory.GetFiles(directory).Order(StringComparer.Ordinal))
        {
            if (path.EndsWith(Unfinished, StringComparison.Ordinal)) File.Delete(path);
            if (!Base36.TryParse(Path.GetFileName(path), out UInt128 id)) continue;
            try
            {
                stored.Add(Read(File.ReadAllBytes(path)));
            }
            catch (Exception e) when (e is InvalidDataException or InvalidProtocolBufferException or CodecException)
            {
                unreadable.Add(TId.From(id), e.Message);
            }
        }

        return (stored, unreadable);
    }

    public void Write(T record)
    {
        string path = PathOf(IdOf(record));
        byte[] content = ToProto(record).ToByteArray();
        Span<byte> header = stackalloc byte[HeaderBytes];
        Magic.CopyTo(header);
        BinaryPrimitives.WriteUInt32LittleEndian(header[Magic.Length..], Version);
        BinaryPrimitives.WriteUInt32LittleEndian(header[(Magic.Length + 4)..], Crc32C.Of(content));
        File.Delete(path + Unfinished);
        using FileStream stream = new(
            path + Unfinished, new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write, UnixCreateMode = OnlyOwner });
        stream.Write(header);
        stream.Write(content);
        stream.Flush(flushToDisk: true);
        File.Move(path + Unfinished, path, overwrite: true);
        stream.Flush(flushToDisk: true); // the rename goes with it
    }

    public void Delete(TId id) => File.Delete(PathOf(id));

    protected abstract TId IdOf(T record);

    protected abstract IMessage ToProto(T record);

    protected abstract T Parse(ReadOnlySpan<byte> content);

    private string PathOf(TId id) => Path.Combine(directory, id.ToString()!);

    private T Read(ReadOnlySpan<byte> file)
    {
        if (file.Length < HeaderBytes || !file.StartsWith(Magic)) throw new InvalidDataException("it has an invalid file header");
        uint version = BinaryPrimitives.ReadUInt32LittleEndian(file[Magic.Length..]);
        if (version != Version) throw new InvalidDataException($"it has format version {version}, and this program supports only {Version}");
        ReadOnlySpan<byte> content = file[HeaderBytes..];
        if (BinaryPrimitives.ReadUInt32LittleEndian(file[(Magic.Length + 4)..]) != Crc32C.Of(content))
            throw new InvalidDataException("its checksum is wrong");
        return Parse(content);
    }
}
