using System.Security.Cryptography;
using System.Text;
using Cluster.Build.Dockerfiles;
using Cluster.Containers.Mounts;

namespace Cluster.Build.Mounts;

/// <summary>
/// The directories of <c>RUN --mount=type=cache</c>, which all builds of the node share. A cache is a directory whose
/// time tells its last use, with the mounted directory inside. Any thread may call.
/// </summary>
internal sealed class CacheDirectories(string directory, TimeProvider timeProvider)
{
    private const string Deleted = "deleted-";

    private readonly Lock _lock = new();
    private readonly List<Use> _uses = [];

    /// <summary>Mounts with another owner, mode, first content or scope get another directory.</summary>
    public static string NameOf(RunMount cache) => Convert.ToHexStringLower(SHA256.HashData(
        Encoding.UTF8.GetBytes($"{cache.Id}\0{cache.Uid}\0{cache.Gid}\0{cache.Mode}\0{cache.From}\0{cache.Source}"))) + RequestScope.CacheKey;

    /// <summary>Waits until all caches of a step are free, and takes them at once, so steps cannot deadlock.</summary>
    public async Task<IDisposable> TakeAsync(IReadOnlyList<RunMount> caches, CancellationToken ct)
    {
        Use use = new(this, [.. caches.Select(static cache => (NameOf(cache), cache.IsExclusive))]);
        while (true)
        {
            Use? other;
            lock (_lock)
            {
                other = _uses.Find(use.ConflictsWith);
                if (other is null) _uses.Add(use);
            }

            if (other is null) return use;
            await other.Ended.Task.WaitAsync(ct);
        }
    }

    /// <summary>Returns the directory of a cache that was taken.</summary>
    /// <param name="makeAsync">Makes the directory of a new cache on the same disk, and returns its path.</param>
    public async Task<string> OpenAsync(RunMount cache, Func<Task<string>> makeAsync)
    {
        string own = Directory.CreateDirectory(Path.Combine(directory, NameOf(cache))).FullName;
        string content = Path.Combine(own, "content");
        if (!Directory.Exists(content))
        {
            string made = await makeAsync();
            lock (_lock)
            {
                if (!Directory.Exists(content)) Directory.Move(made, content);
            }
        }

        Directory.SetLastWriteTimeUtc(own, timeProvider.GetUtcNow().UtcDateTime);
        return content;
    }

    /// <summary>Deletes the caches that no step has used since then, and returns their names.</summary>
    public IReadOnlyList<string> Prune(DateTimeOffset until)
    {
        List<string> names = [];
        if (!Directory.Exists(directory)) return names;
        foreach (string path in Directory.GetDirectories(directory))
        {
            string name = Path.GetFileName(path);
            string gone = Path.Combine(directory, Deleted + RandomNumberGenerator.GetHexString(16, lowercase: true));
            lock (_lock)
            {
                if (!Directory.Exists(path) || Directory.GetLastWriteTimeUtc(path) >= until.UtcDateTime) continue;
                if (_uses.Exists(use => use.Caches.Any(cache => cache.Name == name))) continue;
                Directory.Move(path, gone);
            }

            FileTrees.Delete(gone);
            names.Add(name);
        }

        return names;
    }

    private sealed class Use(CacheDirectories owner, (string Name, bool IsExclusive)[] caches) : IDisposable
    {
        public (string Name, bool IsExclusive)[] Caches => caches;

        public TaskCompletionSource Ended { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public bool ConflictsWith(Use other) => caches.Any(own =>
            other.Caches.Any(theirs => own.Name == theirs.Name && (own.IsExclusive || theirs.IsExclusive)));

        public void Dispose()
        {
            lock (owner._lock) owner._uses.Remove(this);
            Ended.TrySetResult();
        }
    }
}
