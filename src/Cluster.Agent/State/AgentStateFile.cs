using Cluster.Api.Codec;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Agent.State;

/// <summary>
/// The agent's state on disk: a log of changes, compacted (written to a new file, synced, renamed) when most of it is
/// outdated. One thread uses it. When <see cref="Append"/> returns, the changes survive a machine crash, except those
/// that need no sync. A damaged file is set aside and treated as empty; the containers still exist, and are adopted
/// when the managers resend the assignments. Even on a full disk, the agent must be able to store which container to
/// remove. So the file and a spare have preallocated space, and take turns while the disk has no other.
/// </summary>
public sealed class AgentStateFile : IDisposable
{
    private const long SmallestCompaction = 1 << 20;
    private const UnixFileMode OnlyOwner = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    private readonly string _path;
    private readonly AgentStateIdentity _identity;
    private readonly MemoryStream _buffer = new();
    private readonly AgentStateBuilder _state;
    private SafeFileHandle? _handle;
    private long _length;
    private long _compactAt;
    private bool _isDisposed;

    private AgentStateFile(string path, AgentStateIdentity identity, AgentStateReading reading)
    {
        (_path, _identity, Damage) = (path, identity, reading.Damage);
        Loaded = reading.State;
        _state = new AgentStateBuilder(reading.State);
    }

    /// <summary>The state that the file held when it was opened.</summary>
    public AgentState Loaded { get; }

    /// <summary>
    /// The reason why the existing file was not used (it is kept with the suffix <c>.damaged</c>). Null if it was used.
    /// </summary>
    public string? Damage { get; }

    private string SparePath => _path + ".new";

    private string TemporaryPath => _path + ".tmp";

    /// <exception cref="AgentStateException">The file has an unknown format, or belongs to another cluster or
    /// node.</exception>
    /// <exception cref="IOException">The file cannot be read or written.</exception>
    public static AgentStateFile Open(string path, AgentStateIdentity identity)
    {
        byte[] bytes = File.Exists(path) ? File.ReadAllBytes(path) : [];
        AgentStateReading reading = AgentStateReader.Read(bytes, identity);
        if (reading.Damage is not null) File.Move(path, path + ".damaged", overwrite: true);
        AgentStateFile file = new(path, identity, reading);
        if (reading.GoodBytes == 0) file.WriteAnew();
        else if (!file.TryWriteAnew()) file.Continue(reading); // a file that was copied has lost its preallocated space
        return file;
    }

    /// <summary>Makes the changes durable with one write and one sync. After an <see cref="IOException"/>, <see cref="Flush"/> tries again.</summary>
    public void Append(IReadOnlyList<AgentStateChange> changes)
    {
        if (changes.Count == 0) return;
        bool mayWait = _state.MayWait(changes);
        foreach (AgentStateChange change in changes)
        {
            _state.Apply(change);
            StateFileFormat.WriteChange(_buffer, change);
        }

        bool isLogFull = _length + _buffer.Length >= _compactAt;
        if (!mayWait || isLogFull || !TryWriteWithoutSync()) Flush();
    }

    /// <summary>Makes durable the changes that <see cref="Append"/> could not write.</summary>
    public void Flush()
    {
        ObjectDisposedException.ThrowIf(_isDisposed, this);
        if (_length + _buffer.Length >= _compactAt && TryWriteAnew()) return;
        try
        {
            WriteBuffer(_handle!);
            RandomAccess.FlushToDisk(_handle!);
        }
        catch (IOException)
        {
            WriteAnew(); // the spare may still have room
        }
    }

    public void Dispose()
    {
        if (!_isDisposed && _buffer.Length > 0) TryFlush();
        _handle?.Dispose();
        _isDisposed = true;
    }

    /// <summary>The kernel's rules outlive a killed daemon, so its successor must not replace them with older endpoints.</summary>
    private bool TryWriteWithoutSync()
    {
        try
        {
            WriteBuffer(_handle!);
            return true;
        }
        catch (IOException)
        {
            return false;
        }
    }

    private void TryFlush()
    {
        try
        {
            Flush();
        }
        catch (IOException)
        {
            // The managers resend the buffered changes.
        }
    }

    private void Continue(AgentStateReading reading)
    {
        if (_handle is not null) return; // the file was replaced before the failure
        _handle = File.OpenHandle(_path, FileMode.Open, FileAccess.ReadWrite, FileShare.Read);
        _length = reading.GoodBytes;
        if (RandomAccess.GetLength(_handle) != _length)
        {
            RandomAccess.SetLength(_handle, _length);
            RandomAccess.FlushToDisk(_handle);
        }
    }

    private bool TryWriteAnew()
    {
        try
        {
            WriteAnew();
            return true;
        }
        catch (IOException)
        {
            _compactAt = _length + SmallestCompaction;
            return false;
        }
    }

    /// <summary>
    /// .NET cannot sync a directory, so the renamed file is synced instead: journaling file systems commit the rename
    /// with that sync or before it. If the rename is lost anyway, the older file remains, and the managers' digest
    /// reveals the difference.
    /// </summary>
    private void WriteAnew()
    {
        using MemoryStream content = Serialize(_state.Build());
        long length = content.Length;
        long room = Math.Max(SmallestCompaction, 4 * length);
        RenewSpare(room);
        SafeFileHandle handle = File.OpenHandle(SparePath, FileMode.Open, FileAccess.ReadWrite, FileShare.Read | FileShare.Delete);
        bool hasFormer = File.Exists(_path);
        try
        {
            // Zeros replace the old records of a used spare. Truncating it would give its blocks away.
            content.SetLength(Math.Max(length, RandomAccess.GetLength(handle)));
            RandomAccess.Write(handle, content.GetBuffer().AsSpan(0, (int)content.Length), 0);
            RandomAccess.FlushToDisk(handle);
            if (hasFormer) File.Replace(SparePath, _path, TemporaryPath);
            else File.Move(SparePath, _path);
        }
        catch
        {
            handle.Dispose();
            throw;
        }

        _handle?.Dispose();
        _handle = handle;
        _length = length;
        _compactAt = room;
        _buffer.SetLength(0);
        RandomAccess.FlushToDisk(handle);
        if (hasFormer) File.Move(TemporaryPath, SparePath, overwrite: true);
        RenewSpare(room);
    }

    private MemoryStream Serialize(AgentState state)
    {
        MemoryStream content = new();
        StateFileFormat.WritePreamble(content);
        StateFileFormat.WriteHeader(content, _identity, state.Incarnation);
        StateFileFormat.WriteChange(content, new AgentStateChange.Position(state.Incarnation, state.Version));
        foreach (PackedItem item in state.Items) StateFileFormat.WriteChange(content, new AgentStateChange.PutItem(item));
        foreach (StoredStatus status in state.Statuses)
            StateFileFormat.WriteChange(content, new AgentStateChange.PutStatus(status.TaskId, status.Status, status.IsCleared));
        foreach (AgentStateChange.PutPromise promise in state.Promises) StateFileFormat.WriteChange(content, promise);
        return content;
    }

    /// <summary>Replaces the spare with an empty, preallocated file. On a full disk, it stays as it is.</summary>
    private void RenewSpare(long room)
    {
        try
        {
            File.Delete(TemporaryPath);
            Create(TemporaryPath, room);
            File.Move(TemporaryPath, SparePath, overwrite: true);
        }
        catch (IOException)
        {
            if (!File.Exists(SparePath)) Create(SparePath, room: 0);
        }
    }

    private static void Create(string path, long room)
    {
        FileStreamOptions options = new()
        {
            Mode = FileMode.CreateNew, Access = FileAccess.Write, UnixCreateMode = OnlyOwner, PreallocationSize = room,
        };
        using FileStream file = new(path, options);
    }

    private void WriteBuffer(SafeFileHandle to)
    {
        if (_buffer.Length == 0) return;
        RandomAccess.Write(to, _buffer.GetBuffer().AsSpan(0, (int)_buffer.Length), _length);
        _length += _buffer.Length;
        _buffer.SetLength(0);
    }
}

/// <summary>
/// The cluster and node that a state file belongs to. A file of another cluster or node is rejected, not overwritten.
/// </summary>
public sealed record AgentStateIdentity(ClusterId ClusterId, NodeId NodeId);

/// <summary>This agent must not use the state file. The message explains why, and what to do.</summary>
public sealed class AgentStateException(string message) : Exception(message);
