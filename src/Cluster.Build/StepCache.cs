using System.Collections.Concurrent;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Cluster.Containers.Containerd;
using Cluster.Containers.Images;
using Cluster.Containers.Wire.Leases;
using Grpc.Core;

namespace Cluster.Build;

/// <summary>
/// The build cache: the layers of earlier steps, keyed by everything that they depend on. Each has its own lease, which
/// expires a week after the last use; containerd then deletes the layer unless an image uses it.
/// </summary>
internal sealed class StepCache(ContainerdClient client, TimeProvider timeProvider)
{
    /// <summary>The prefix of the cache's lease ids.</summary>
    public const string Prefix = ImageLeases.BuildStepPrefix;

    private const string Digest = "cluster.digest", ChainId = "cluster.chain", Size = "cluster.size", CreatedAt = "cluster.created";

    public static readonly TimeSpan Duration = TimeSpan.FromDays(7);

    /// <summary>The steps that builds are busy with, by their keys.</summary>
    private readonly ConcurrentDictionary<string, Task> _busy = new(StringComparer.Ordinal);

    /// <summary>Returns the cached layer of a step, or runs the step and caches its layer.</summary>
    /// <param name="dependencies">Everything that determines the layer, which forms the cache key.</param>
    /// <param name="announceWaitAsync">Called once before waiting, if another build is busy with the step.</param>
    public Task<BuiltLayer?> FindOrMakeAsync(
        IEnumerable<string> dependencies, BuildScope build, Func<Task<BuiltLayer?>> makeAsync, Func<Task> announceWaitAsync, CancellationToken ct)
    {
        string key = KeyOf(dependencies);
        return AloneAsync(key, FindElseMakeAsync, announceWaitAsync, ct);

        async Task<BuiltLayer?> FindElseMakeAsync()
        {
            if (await FindAsync(key, build.Lease, ct) is not { } known) return await MakeAndKeepAsync(key, makeAsync, ct);
            await build.Client.ReportCachedAsync(ct);
            return known;
        }
    }

    /// <summary>Runs a step even if it is cached, and caches its layer.</summary>
    public Task<BuiltLayer?> MakeAsync(IEnumerable<string> dependencies, Func<Task<BuiltLayer?>> makeAsync, CancellationToken ct) =>
        MakeAndKeepAsync(KeyOf(dependencies), makeAsync, ct);

    /// <summary>Secrets and cache mounts shape a layer without being dependencies, so scopes share no steps.</summary>
    private static string KeyOf(IEnumerable<string> dependencies) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(ScopePrefix + string.Join('\0', dependencies))));

    /// <summary>The dependencies begin with a chain id, so none of them can imitate this.</summary>
    private static string ScopePrefix => RequestScope.CacheKey is { Length: > 0 } key ? $"scope {key}\0" : "";

    private async Task<BuiltLayer?> MakeAndKeepAsync(string key, Func<Task<BuiltLayer?>> makeAsync, CancellationToken ct)
    {
        BuiltLayer? layer = await makeAsync();
        if (layer is not null) await KeepAsync(key, layer, ct);
        return layer;
    }

    /// <summary>
    /// Runs the work when no other build is busy with the same step. So the targets of a bake, which are built side by
    /// side, run a common step once and get the same layer.
    /// </summary>
    private async Task<T> AloneAsync<T>(
        string key, Func<Task<T>> workAsync, Func<Task> announceWaitAsync, CancellationToken ct)
    {
        TaskCompletionSource own = new(TaskCreationOptions.RunContinuationsAsynchronously);
        if (_busy.GetOrAdd(key, own.Task) != own.Task) await announceWaitAsync();
        while (_busy.GetOrAdd(key, own.Task) is var other && other != own.Task) await other.WaitAsync(ct);
        try
        {
            return await workAsync();
        }
        finally
        {
            _busy.TryRemove(key, out _);
            own.SetResult();
        }
    }

    /// <param name="key">The cache key, of letters and digits.</param>
    /// <param name="lease">Holds the layer, if one is found.</param>
    /// <param name="ct">Cancels the operation.</param>
    private async Task<BuiltLayer?> FindAsync(string key, string lease, CancellationToken ct)
    {
        ListResponse found = await client.Leases.ListAsync(new ListRequest { Filters = { "id==" + Prefix + key } }, cancellationToken: ct);
        if (found.Leases.Count == 0) return null;
        IDictionary<string, string> labels = found.Leases[0].Labels;
        BuiltLayer layer = new(
            labels[Digest], long.Parse(labels[Size], CultureInfo.InvariantCulture), labels[ChainId],
            new DateTimeOffset(long.Parse(labels[CreatedAt], CultureInfo.InvariantCulture), TimeSpan.Zero));
        await HoldAsync(lease, layer, ct);
        await KeepAsync(key, layer, ct);
        return layer;
    }

    /// <summary>Keeps the layer for a week from now.</summary>
    private async Task KeepAsync(string key, BuiltLayer layer, CancellationToken ct)
    {
        CreateRequest lease = new() { Id = Prefix + key };
        lease.Labels["containerd.io/gc.expire"] =
            (timeProvider.GetUtcNow() + Duration).ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture);
        (lease.Labels[Digest], lease.Labels[ChainId]) = (layer.Digest, layer.ChainId);
        lease.Labels[Size] = layer.Size.ToString(CultureInfo.InvariantCulture);
        lease.Labels[CreatedAt] = layer.CreatedAt.UtcTicks.ToString(CultureInfo.InvariantCulture);
        await ForgetAsync(lease.Id, ct);
        try
        {
            await client.Leases.CreateAsync(lease, cancellationToken: ct);
            await HoldAsync(lease.Id, layer, ct);
        }
        catch (RpcException e) when (ContainerdFailure.IsAlreadyThere(e) || ContainerdFailure.IsNotFound(e))
        {
            // Another build has just cached the same step.
        }
    }

    /// <summary>Keeps an image without a name as long as a step: its manifest holds all its parts.</summary>
    public Task KeepResultAsync(DescriptorDocument manifest, CancellationToken ct) => KeepAsync(
        "result-" + manifest.Digest!["sha256:".Length..][..32],
        new BuiltLayer(manifest.Digest, manifest.Size, manifest.Digest, timeProvider.GetUtcNow()), ct);

    /// <summary>Removes the steps built before the given time, and returns their ids.</summary>
    public async Task<IReadOnlyList<string>> ForgetAsync(DateTimeOffset until, CancellationToken ct)
    {
        ListResponse all = await client.Leases.ListAsync(new ListRequest(), cancellationToken: ct);
        string[] old =
        [
            .. all.Leases.Where(lease => lease.Id.StartsWith(Prefix, StringComparison.Ordinal)
                && long.Parse(lease.Labels[CreatedAt], CultureInfo.InvariantCulture) < until.UtcTicks).Select(static lease => lease.Id),
        ];
        foreach (string id in old) await ForgetAsync(id, ct);
        return old;
    }

    private async Task ForgetAsync(string id, CancellationToken ct)
    {
        try
        {
            await client.Leases.DeleteAsync(new DeleteRequest { Id = id }, cancellationToken: ct);
        }
        catch (RpcException e) when (ContainerdFailure.IsNotFound(e))
        {
            // It has ended.
        }
    }

    private async Task HoldAsync(string lease, BuiltLayer layer, CancellationToken ct)
    {
        Resource content = new() { Id = layer.Digest, Type = "content" };
        Resource files = new() { Id = layer.ChainId, Type = "snapshots/" + ContainerdClient.Snapshotter };
        foreach (Resource held in (Resource[])[content, files])
            await client.Leases.AddResourceAsync(new AddResourceRequest { Id = lease, Resource = held }, cancellationToken: ct);
    }
}
