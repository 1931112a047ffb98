using System.Diagnostics;
using System.IO.Compression;
using Cluster.Agent.Volumes;
using Cluster.Containers.Mounts;
using Cluster.Containers.Runtime;
using Cluster.Containers.Volumes;
using Cluster.Model.Ids;
using Cluster.Volumes.Pool;
using Cluster.Volumes.Snapshots;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Cluster.UnitTests.Volumes;

/// <summary>The volumes and snapshots of one node in a temporary directory, without containerd.</summary>
internal sealed class SnapshotNode : ISnapshotSource, IPlaceUsers, IProgress<(long Done, long Total)>, IDisposable
{
    private readonly VolumeStore _store;
    private readonly ContainerFreezer _freezer;
    private readonly ObservedClock _time = new();

    /// <param name="usesImage">Allows the pool an image.</param>
    /// <param name="root">An empty directory for the volumes, instead of a temporary one.</param>
    public SnapshotNode(bool usesImage = false, string? root = null)
    {
        Root = root ?? RunDirectory;
        _store = new VolumeStore(Root);
        Pool = new VolumePool(Root, usesImage);
        _freezer = new ContainerFreezer(RunDirectory, new FreezeGate(), TimeProvider.System);
        Snapshots = Restart();
    }

    public string Root { get; }

    public string RunDirectory { get; } = Directory.CreateTempSubdirectory("volumes-").FullName;

    public VolumePool Pool { get; }

    public VolumeStore Store => _store;

    public VolumeSnapshots Snapshots { get; private set; }

    /// <summary>The freezer files of the containers that run with any volume.</summary>
    public List<string> Running { get; } = [];

    /// <summary>The volumes that no container uses, whatever is <see cref="Running"/>.</summary>
    public HashSet<string> Unused { get; } = [];

    /// <summary>The data bytes of the last fetch.</summary>
    public long Fetched { get; private set; }

    /// <summary>The length of the last stream that this node has sent.</summary>
    public long Sent { get; private set; }

    /// <summary>Changes what this node sends, before it is compressed.</summary>
    public Func<byte[], byte[]> Tamper { get; set; } = static bytes => bytes;

    /// <summary>An older version takes the request for the list of snapshots for a name.</summary>
    public bool ListsSnapshots { get; set; } = true;

    /// <summary>Sends the format without checksums, as between this version and an older one.</summary>
    public bool SendsOldFormat { get; set; }

    /// <summary>Runs whenever a snapshot reads the clock, which it does at the start of each pause too.</summary>
    public Action? OnClockRead
    {
        get => _time.OnRead;
        set => _time.OnRead = value;
    }

    public VolumeSnapshots Restart()
    {
        Snapshots = new VolumeSnapshots(_store, Pool, _freezer, this, _time, NullLogger.Instance);
        Snapshots.Resume();
        return Snapshots;
    }

    /// <summary>
    /// Runs a container that writes the same growing number to each file. It does so whenever a snapshot reads the clock
    /// while it is not frozen, so the files of a snapshot are equal only if they are from one pause.
    /// </summary>
    public void StartWriter(params string[] files)
    {
        string freezer = Path.Combine(RunDirectory, "freezer.state");
        File.WriteAllText(freezer, "THAWED");
        Running.Add(freezer);
        int number = 0;
        _time.OnRead = () =>
        {
            if (Running.Contains(freezer) && File.ReadAllText(freezer).Trim() == "THAWED")
            {
                number++;
                Array.ForEach(files, file => File.WriteAllText(file, $"{number}"));
            }
        };
    }

    /// <summary>Runs a shell script in a volume, which is created if necessary.</summary>
    public string Run(string script, string volume = "db")
    {
        string directory = Directory.CreateDirectory(Path.Combine(Root, volume)).FullName;
        using Process shell = Process.Start(new ProcessStartInfo("bash", ["-ec", script])
        {
            WorkingDirectory = directory,
            RedirectStandardOutput = true,
            StandardOutputEncoding = System.Text.Encoding.Latin1,
        })!;
        string output = shell.StandardOutput.ReadToEnd();
        shell.WaitForExit();
        Assert.Equal(0, shell.ExitCode);
        return output;
    }

    /// <summary>All names of a volume with their metadata, and the digests of its files.</summary>
    public string Picture(string volume = "db") => Run(
        """
        find . -printf '%p %y %m %U:%G %T@ %l ' \( -type d -printf '\n' -o -printf '%n %s\n' \) | LC_ALL=C sort
        find . -type f -exec cksum {} + | LC_ALL=C sort
        """, volume);

    public Task<VolumeSnapshot> FetchAsync(SnapshotNode from, string name)
    {
        Snapshots.Source = from;
        return Snapshots.FetchAsync("db", name, default, this, CancellationToken.None);
    }

    public async Task ReadAsync(
        NodeId from, string volume, string snapshot, IReadOnlyList<string> bases, Stream output, CancellationToken ct)
    {
        if (snapshot.Length == 0)
        {
            await Snapshots.SendAsync(volume, ListsSnapshots ? snapshot : VolumeSnapshots.Checked(snapshot), bases, output, ct);
            return;
        }

        using MemoryStream sent = new(), plain = new();
        if (SendsOldFormat) bases = [.. bases.Where(static item => Guid.TryParse(item, out _))];
        await Snapshots.SendAsync(volume, snapshot, bases, sent, ct);
        (Sent, sent.Position) = (sent.Length, 0);
        await using (BrotliStream packed = new(sent, CompressionMode.Decompress)) await packed.CopyToAsync(plain, ct);
        await using BrotliStream again = new(output, CompressionLevel.NoCompression, leaveOpen: true);
        await again.WriteAsync(Tamper(plain.ToArray()), ct);
    }

    public Task<IReadOnlyList<IReadOnlyList<string>>> FindAsync(IReadOnlyList<string> places, CancellationToken ct) =>
        Task.FromResult<IReadOnlyList<IReadOnlyList<string>>>([.. places.Select(place => Unused.Contains(place) ? [] : Running.ToArray())]);

    public Task<bool> IsMountedAsync(string path, CancellationToken ct) => Task.FromResult(Running.Count > 0);

    public Task<IReadOnlyList<string>> FindReplacedAsync(IReadOnlyList<string> sources, CancellationToken ct) =>
        Task.FromResult<IReadOnlyList<string>>([]);

    public void Report((long Done, long Total) value) => Fetched = value.Done;

    public void Dispose()
    {
        Pool.Release(force: true);
        FileTrees.Delete(Root);
        FileTrees.Delete(RunDirectory);
        _freezer.Dispose();
        _store.Dispose();
    }

    private sealed class ObservedClock : TimeProvider
    {
        public Action? OnRead { get; set; }

        public override DateTimeOffset GetUtcNow()
        {
            OnRead?.Invoke();
            return base.GetUtcNow();
        }
    }
}
