using Cluster.Agent.Runtime;
using Cluster.Model.Specs;

namespace Cluster.Testing.Agent;

/// <summary>The names of images of a machine. Each stands for itself.</summary>
public sealed class InMemoryImageStore(params string[] references) : IImageStore
{
    private readonly SortedSet<string> _references = new(references, StringComparer.Ordinal);

    public event Action? Changed;

    /// <summary>Takes archives and returns their names. By default they are refused.</summary>
    public Func<Stream, Task<IReadOnlyList<string>>> Loader { get; set; } = static _ => throw NotHere();

    public static string DigestOf(string reference) =>
        "sha256:" + Convert.ToHexStringLower(System.Security.Cryptography.SHA256.HashData(System.Text.Encoding.UTF8.GetBytes(reference)));

    public Task<ValueList<ImagePlatform>> PlatformsAsync(string reference, CancellationToken ct) => Task.FromResult<ValueList<ImagePlatform>>([]);

    public Task<string[]?> FindExposedPortsAsync(string reference, CancellationToken ct) => Task.FromResult<string[]?>([]);

    public Task<IReadOnlyList<ImageInfo>> ListAsync(CancellationToken ct)
    {
        lock (_references) return Task.FromResult<IReadOnlyList<ImageInfo>>([.. _references.Select(Describe)]);
    }

    public Task<IReadOnlyList<ImageInfo>> FindAsync(ImageFilter filter, CancellationToken ct) => ListAsync(ct);

    public Task<Labels> LabelsAsync(string digest, CancellationToken ct) => Task.FromResult(Labels.Empty);

    public Task<ImageInfo> PullAsync(string reference, Action<PullProgress> report, CancellationToken ct)
    {
        lock (_references) _references.Add(reference);
        Changed?.Invoke();
        return Task.FromResult(Describe(reference));
    }

    public Task<IReadOnlyList<string>> RemoveAsync(string reference, bool force, CancellationToken ct)
    {
        lock (_references) _references.Remove(reference);
        Changed?.Invoke();
        return Task.FromResult<IReadOnlyList<string>>([reference, DigestOf(reference)]);
    }

    public Task<string> ResolveAsync(string reference, CancellationToken ct) => Task.FromResult($"{reference}@{DigestOf(reference)}");

    public Task<IReadOnlyList<string>> LoadAsync(Stream archive, CancellationToken ct) => Loader(archive);

    public Task SaveAsync(IReadOnlyList<string> references, Stream archive, CancellationToken ct) => throw NotHere();

    public Task<ImageInfo> PushAsync(string reference, Action<PullProgress> report, CancellationToken ct) => throw NotHere();

    public Task TagAsync(string reference, string name, CancellationToken ct) => throw NotHere();

    public Task SendAsync(ImagePart part, Func<ReadOnlyMemory<byte>, Task> writeAsync, CancellationToken ct) => throw NotHere();

    public Task<IReadOnlyList<string>> PruneAsync(bool all, ImageFilter filter, CancellationToken ct) => throw NotHere();

    private static ImageInfo Describe(string reference) => new(reference, DigestOf(reference), 1, DateTimeOffset.UnixEpoch, ImageOrigin.Archive);

    private static RuntimeException NotHere() => new("these images have no content", IsTemporary: false);
}
