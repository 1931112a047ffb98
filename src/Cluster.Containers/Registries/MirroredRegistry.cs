using System.Collections.Concurrent;
using Cluster.Containers.Images;
using Cluster.Model.Parsing;
using Microsoft.Extensions.Logging;

namespace Cluster.Containers.Registries;

/// <summary>
/// An image's registry with its mirrors, for one pull; each part comes from the first that has it. Content is verified
/// by digest, but mirrors also resolve tags, so they are trusted like the registry.
/// </summary>
internal sealed partial class MirroredRegistry : IImageSource
{
    private readonly RegistryClient _client;
    private readonly ConcurrentDictionary<string, int> _asked = new(StringComparer.Ordinal);
    private readonly ILogger _logger;

    /// <summary>The first error of each mirror that failed.</summary>
    private readonly ConcurrentDictionary<string, string> _failures = new(StringComparer.Ordinal);
    private volatile string[] _mirrors;

    private MirroredRegistry(RegistryClient client, IEnumerable<string> mirrors, ILogger logger)
    {
        _client = client;
        _mirrors = [.. mirrors];
        _logger = logger;
    }

    public static async Task<MirroredRegistry> OfAsync(RegistryClient client, ImageReference image, ILogger logger, CancellationToken ct) =>
        new(client, await client.MirrorsAsync(image, ct), logger);

    public string NameFor(ImageReference image) => _client.NameFor(image);

    public Task<(DescriptorDocument Descriptor, byte[] Content)> ManifestAsync(ImageReference image, string? digest, CancellationToken ct) =>
        FirstAsync(image, _mirrors, place => _client.ManifestAsync(place, digest, ct));

    /// <summary>A blob that is requested again arrived incomplete, so the next mirror is tried.</summary>
    public Task<Stream> BlobAsync(ImageReference image, string digest, long offset, CancellationToken ct) => FirstAsync(
        image, _mirrors.Skip(_asked.AddOrUpdate(digest, 0, static (_, times) => times + 1)), place => _client.BlobAsync(place, digest, offset, ct));

    /// <summary>Resolves the image's tag to a digest.</summary>
    public Task<string> DigestAsync(ImageReference image, CancellationToken ct) =>
        FirstAsync(image, _mirrors, place => _client.DigestAsync(place, ct));

    /// <summary>Asks for the image's digest with HEAD. Returns null if only a GET can tell.</summary>
    public async Task<string?> PeekAsync(ImageReference image, CancellationToken ct)
    {
        try
        {
            return await FirstAsync(image, _mirrors, place => _client.PeekAsync(place, ct));
        }
        catch (RegistryException e) when (RegistryClient.MayDifferForGet(e) || _mirrors.Length > 0)
        {
            return null;
        }
    }

    /// <summary>
    /// Uses only the registry itself from now on, after a mirror sent bad content. Returns false if there were no
    /// mirrors.
    /// </summary>
    public bool LeaveMirrors()
    {
        bool hadAny = _mirrors.Length > 0;
        if (hadAny) LogBadContent(_logger, string.Join(", ", _mirrors));
        _mirrors = [];
        return hadAny;
    }

    /// <param name="image">The image, with the tag or digest to request.</param>
    /// <param name="mirrors">The mirrors to try before the registry.</param>
    /// <param name="read">Performs the request against one of them.</param>
    private async Task<T> FirstAsync<T>(ImageReference image, IEnumerable<string> mirrors, Func<ImageReference, Task<T>> read)
    {
        foreach (string mirror in mirrors)
        {
            try
            {
                return await read(image.At(mirror));
            }
            catch (Exception e) when (e is RegistryException or ImageFormatException)
            {
                // Try the next mirror; in the end the registry itself reports the error. An unreachable mirror is
                // waited for only once.
                if (e is RegistryException { IsTemporary: true }) _mirrors = [.. _mirrors.Where(other => other != mirror)];
                if (_failures.TryAdd(mirror, e.Message)) LogFailed(_logger, mirror, image.Familiar, e.Message);
            }
        }

        try
        {
            return await read(image);
        }
        catch (RegistryException e) when (!_failures.IsEmpty)
        {
            throw e.Beside(string.Join("; ", _failures.Select(static failure => $"mirror {failure.Key}: {failure.Value}")));
        }
    }

    [LoggerMessage(LogLevel.Warning, "the mirror {Mirror} did not supply {Image}, so the next source is used: {Reason}")]
    private static partial void LogFailed(ILogger logger, string mirror, string image, string reason);

    [LoggerMessage(LogLevel.Warning, "invalid content arrived with the mirrors {Mirrors} in use, so the registry itself is used")]
    private static partial void LogBadContent(ILogger logger, string mirrors);
}
