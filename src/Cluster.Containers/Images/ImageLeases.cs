using System.Collections.Concurrent;
using System.Globalization;
using Cluster.Containers.Containerd;
using Cluster.Containers.Wire.Leases;
using Grpc.Core;
using Microsoft.Extensions.Logging;

namespace Cluster.Containers.Images;

/// <summary>
/// Manages the leases that hold an image's content until the image is named. An abandoned lease expires after a day;
/// until then its content is available to the next attempt, unless the space is wanted. Thread-safe.
/// </summary>
internal sealed partial class ImageLeases(ContainerdClient client, BlobStore blobs, TimeProvider timeProvider, ILogger<ImageLeases> logger)
    : IDisposable
{
    /// <summary>The ids of all these leases begin with this.</summary>
    public const string Prefix = "image-";

    /// <summary>The prefix of the leases that hold the build cache.</summary>
    public const string BuildStepPrefix = "build-step-";

    private static readonly TimeSpan Duration = TimeSpan.FromDays(1);

    private readonly ConcurrentDictionary<string, bool> _inUse = new(StringComparer.Ordinal);

    /// <summary>No attempt takes up an abandoned lease while that is being released.</summary>
    private readonly SemaphoreSlim _turn = new(1, 1);

    /// <summary>Creates the lease, or reuses an existing one. The caller must release or abandon it, even if this fails.</summary>
    public async Task CreateAsync(string id, CancellationToken ct)
    {
        await _turn.WaitAsync(ct);
        _inUse[id] = true;
        _turn.Release();
        CreateRequest lease = new() { Id = id };
        lease.Labels["containerd.io/gc.expire"] =
            (timeProvider.GetUtcNow() + Duration).ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture);
        try
        {
            await client.Leases.CreateAsync(lease, cancellationToken: ct);
        }
        catch (RpcException e) when (ContainerdFailure.IsAlreadyThere(e))
        {
            // An interrupted attempt left the lease.
        }
    }

    /// <summary>Leaves the lease, if it still exists, to a later attempt.</summary>
    public void Abandon(string id) => _inUse.TryRemove(id, out _);

    /// <summary>Deletes what interrupted pulls, loads and builds have left, also those of an earlier daemon.</summary>
    public async Task ReleaseAbandonedAsync(CancellationToken ct)
    {
        foreach (string id in await ListAsync(Prefix, ct))
        {
            await _turn.WaitAsync(ct);
            try
            {
                if (!_inUse.ContainsKey(id)) await ReleaseAsync(id, collect: true);
            }
            finally
            {
                _turn.Release();
            }
        }
    }

    /// <summary>Returns the ref for writing a blob under a lease.</summary>
    public static string WriteOf(string id, string digest) => $"{id}-{digest}";

    /// <summary>
    /// Releases a lease. This is not cancellable, because a cancelled attempt must be cleaned up too. If it fails, the
    /// lease expires.
    /// </summary>
    /// <param name="id">The lease.</param>
    /// <param name="collect">The attempt failed: waits until everything it wrote has been deleted.</param>
    public async Task ReleaseAsync(string id, bool collect)
    {
        Abandon(id);
        using CancellationTokenSource timeout = new(TimeSpan.FromMinutes(1), timeProvider);
        try
        {
            if (collect) await blobs.AbortAsync(WriteOf(id, ""), timeout.Token);
            await client.Leases.DeleteAsync(new DeleteRequest { Id = id, Sync = collect }, cancellationToken: timeout.Token);
        }
        catch (RpcException e) when (ContainerdFailure.IsNotFound(e))
        {
            // The usual case before a load.
        }
        catch (RpcException e)
        {
            LogNotReleased(e, id);
        }
    }

    /// <summary>Releases all leases with this prefix, and with them the content that only they hold.</summary>
    public async Task EndAsync(string prefix, CancellationToken ct)
    {
        foreach (string id in await ListAsync(prefix, ct)) await ReleaseAsync(id, collect: false);
    }

    public void Dispose() => _turn.Dispose();

    private async Task<IEnumerable<string>> ListAsync(string prefix, CancellationToken ct) =>
        (await client.Leases.ListAsync(new ListRequest(), cancellationToken: ct)).Leases
        .Select(static lease => lease.Id).Where(id => id.StartsWith(prefix, StringComparison.Ordinal));

    [LoggerMessage(LogLevel.Warning, "the containerd lease {Lease} could not be released; its data stays on the disk until it expires")]
    private partial void LogNotReleased(Exception exception, string lease);
}
