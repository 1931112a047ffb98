using System.Globalization;
using Cluster.Api.V1;
using Cluster.Client.Volumes;
using Cluster.Import.Data;
using Cluster.Import.Planning;
using Cluster.Import.Progress;

namespace Cluster.Import.Steps;

/// <summary>Copies the volumes of an import. The final copy is short only after a live one by the same object.</summary>
internal sealed class VolumeTransfer(ImportSession session, IReadOnlyList<ImportedVolume> copies)
{
    /// <summary>Each copy takes an SSH session, and sshd allows ten for a connection.</summary>
    private const int MaxParallel = 4;

    private static readonly TimeSpan ProgressPeriod = TimeSpan.FromSeconds(10);

    private readonly VolumeSync[] _syncs = [.. copies.Select(copy => CreateSync(session, copy))];

    public static VolumeSync CreateSync(ImportSession session, ImportedVolume copy)
    {
        TimeProvider time = session.Context.Time;
        long shownAt = 0;
        long previousBytes = long.MaxValue;
        return new VolumeSync(
            session.Hosts.On(copy.SourceNodeId).Shell,
            copy.Directory,
            session.Daemon,
            copy.Node,
            copy.Name,
            time
        )
        {
            Labels = Model.Specs.Labels.From(copy.Labels),
            File = copy.File,
            Progress = Show,
        };

        void Show(long bytes)
        {
            if (bytes < previousBytes)
            {
                // Another copy has begun.
                shownAt = time.GetTimestamp();
            }

            previousBytes = bytes;
            if (time.GetElapsedTime(shownAt) >= ProgressPeriod)
            {
                shownAt = time.GetTimestamp();
                session.Note($"{copy}: {HumanText.DecimalSize(bytes)} sent");
            }
        }
    }

    /// <summary>Takes a snapshot of each volume that may have more than a copy of the source.</summary>
    /// <param name="begun">The copies that an interrupted run of this import has begun.</param>
    public async Task KeepReplacedDataAsync(
        TargetState target,
        IReadOnlyList<ImportedVolume> begun,
        CancellationToken ct
    )
    {
        string snapshot = string.Create(
            CultureInfo.InvariantCulture,
            $"before-import-{session.Context.Time.GetUtcNow():yyyyMMdd-HHmmss}"
        );
        foreach (ImportedVolume copy in copies.Where(copy => ResumeRules.NeedsSnapshot(copy, begun, target)))
        {
            VolumeNode node = new(session.Daemon, target.NodeOf(copy)!, IsHere: false);
            await node.AskAsync(
                new VolumeRequest
                {
                    Action = VolumeAction.Take,
                    Volume = copy.Name,
                    Snapshot = snapshot,
                },
                ct
            );
            await session.PrintAsync($"  {copy}: its data stays as snapshot {snapshot}");
        }
    }

    public async Task CopyLiveAsync(CancellationToken ct)
    {
        await ForEachAsync((index, token) => _syncs[index].CopyLiveAsync(token), ct);
        if (copies.Count > 1)
        {
            // The small volumes have fallen behind while the large ones were copied.
            await ForEachAsync((index, token) => _syncs[index].CopyLiveAsync(token), ct);
        }
    }

    /// <summary>Returns the copies with their marks.</summary>
    public async Task<ImportedVolume[]> CopyFinalAsync(CancellationToken ct)
    {
        ImportedVolume[] done = new ImportedVolume[copies.Count];
        await ForEachAsync(
            async (index, token) =>
                done[index] = copies[index] with { Mark = (await _syncs[index].CopyFinalAsync(token)).Mark },
            ct
        );
        return done;
    }

    private Task ForEachAsync(Func<int, CancellationToken, Task> copyAsync, CancellationToken ct)
    {
        ParallelOptions options = new() { MaxDegreeOfParallelism = MaxParallel, CancellationToken = ct };
        return Parallel.ForAsync(0, copies.Count, options, async (index, token) => await copyAsync(index, token));
    }
}
