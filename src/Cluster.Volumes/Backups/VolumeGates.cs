using System.Collections.Concurrent;

namespace Cluster.Volumes.Backups;

/// <summary>Holds back new containers while the files of their volume are replaced. Thread-safe.</summary>
internal sealed class VolumeGates
{
    private readonly ConcurrentDictionary<string, Gate> _closed = new(StringComparer.Ordinal);

    /// <summary>Closes a volume until the result is disposed.</summary>
    public IDisposable Close(string volume)
    {
        Gate gate = new(this, volume);
        return _closed.TryAdd(volume, gate)
            ? gate
            : throw new RuntimeException(
                $"another command is replacing the files of volume {volume}: try again when it has ended",
                IsTemporary: true
            );
    }

    public async Task WaitUntilOpenAsync(string volume, CancellationToken ct)
    {
        while (_closed.TryGetValue(volume, out Gate? gate))
        {
            await gate.Opened.Task.WaitAsync(ct);
        }
    }

    private sealed class Gate(VolumeGates gates, string volume) : IDisposable
    {
        public TaskCompletionSource Opened { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public void Dispose()
        {
            gates._closed.TryRemove(KeyValuePair.Create(volume, this));
            Opened.TrySetResult();
        }
    }
}
