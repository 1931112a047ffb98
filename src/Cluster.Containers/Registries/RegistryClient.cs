using System.Net;
using System.Net.Http.Headers;
using System.Security.Cryptography.X509Certificates;
using Cluster.Containers.Images;
using Cluster.Model.Objects;
using Cluster.Model.Parsing;
using Cluster.Rpc;

namespace Cluster.Containers.Registries;

/// <summary>Reads images from registries, following the OCI distribution specification.</summary>
internal sealed class RegistryClient : IImageSource, IDisposable
{
    /// <summary>The text in .NET's error when the reply to a TLS handshake was not TLS.</summary>
    private const string NoTls = "frame size";

    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(10);

    /// <summary>Some registries, and firewalls in front of them, refuse requests without one.</summary>
    private static readonly ProductInfoHeaderValue UserAgent = new("clusterd", typeof(RegistryClient).Assembly.GetName().Version?.ToString(3));

    private static readonly string[] ManifestTypes =
    [
        "application/vnd.oci.image.index.v1+json", "application/vnd.docker.distribution.manifest.list.v2+json",
        "application/vnd.oci.image.manifest.v1+json", "application/vnd.docker.distribution.manifest.v2+json",
    ];

    private readonly RegistryConnections _connections;
    private readonly Func<RegistryQuery, CancellationToken, Task<RegistryAccess>> _find;
    private readonly RegistryTokens _tokens;
    private readonly TimeProvider _timeProvider;

    /// <param name="find">Returns the settings of a registry, and the logins for a repository.</param>
    /// <param name="timeProvider">The clock for token expiry and timeouts.</param>
    public RegistryClient(Func<RegistryQuery, CancellationToken, Task<RegistryAccess>> find, TimeProvider timeProvider)
        : this(Handler, find, timeProvider)
    {
    }

    internal RegistryClient(
        Func<X509Certificate2Collection?, HttpMessageHandler> handlerOf, Func<RegistryQuery, CancellationToken, Task<RegistryAccess>> find,
        TimeProvider timeProvider)
    {
        _connections = new RegistryConnections(roots => new HttpClient(handlerOf(roots))
        {
            Timeout = Timeout.InfiniteTimeSpan,
            MaxResponseContentBufferSize = ImageReader.MaxDocumentBytes,
            DefaultRequestHeaders = { UserAgent = { UserAgent } },
        });
        _find = find;
        _tokens = new RegistryTokens(timeProvider);
        _timeProvider = timeProvider;
    }

    public string NameFor(ImageReference image) => image.Domain;

    /// <summary>Returns the mirrors of the image's registry.</summary>
    public async Task<ValueList<string>> MirrorsAsync(ImageReference image, CancellationToken ct) =>
        (await SettingsAsync(image, ct))?.Mirrors ?? [];

    public async Task<(DescriptorDocument Descriptor, byte[] Content)> ManifestAsync(ImageReference image, string? digest, CancellationToken ct)
    {
        using HttpResponseMessage response =
            await SendAsync(new(RegistryAction.Pull, HttpMethod.Get, image, "manifests/" + (digest ?? image.Tag), AcceptManifests), ct);
        byte[] content = await ReadAsync(image, response.Content, ct);
        DescriptorDocument descriptor = new()
        {
            MediaType = response.Content.Headers.ContentType?.MediaType, Digest = BlobDigest.Of(content), Size = content.Length,
        };
        return digest is null || digest == descriptor.Digest
            ? (descriptor, content)
            : throw new ImageFormatException($"{image.Domain} returned {descriptor.Digest} for {digest}");
    }

    /// <summary>
    /// Resolves the image's tag to its current digest. Uses HEAD, which does not count towards the manifest download
    /// limits of some registries.
    /// </summary>
    public async Task<string> DigestAsync(ImageReference image, CancellationToken ct)
    {
        try
        {
            if (await PeekAsync(image, ct) is { } digest) return digest;
        }
        catch (RegistryException e) when (MayDifferForGet(e))
        {
            // The GET below succeeds, or says why not.
        }

        return (await ManifestAsync(image, image.Digest, ct)).Descriptor.Digest!;
    }

    /// <summary>Asks for the image's digest with HEAD. Returns null if the registry has the image, but sends no digest.</summary>
    public async Task<string?> PeekAsync(ImageReference image, CancellationToken ct)
    {
        RegistryRequest request = new(RegistryAction.Pull, HttpMethod.Head, image, "manifests/" + (image.Digest ?? image.Tag), AcceptManifests);
        using HttpResponseMessage response = await SendAsync(request, ct);
        string? digest = response.Headers.TryGetValues("Docker-Content-Digest", out IEnumerable<string>? values) ? values.First() : null;
        return image.Digest ?? (digest is not null && BlobDigest.IsValid(digest) ? digest : null);
    }

    /// <summary>
    /// Returns whether a GET is worth trying after a HEAD that the registry refused. Some do not support HEAD, and its response has no
    /// body that would explain the refusal. A failed connection, which is the cause of the error then, would only fail again.
    /// </summary>
    public static bool MayDifferForGet(RegistryException e) => !e.AsksForPause && e.GetBaseException() is RegistryException;

    /// <summary>Verifies that the registry accepts the known credentials.</summary>
    public async Task EnterAsync(string registry, CancellationToken ct)
    {
        ImageReference any = ImageReference.Parse(registry + "/any").Value;
        using HttpResponseMessage response = await SendAsync(new(RegistryAction.Login, HttpMethod.Get, any, "/v2/", static _ => { }), ct);
    }

    public async Task<Stream> BlobAsync(ImageReference image, string digest, long offset, CancellationToken ct)
    {
        HttpResponseMessage response = await SendAsync(
            new(RegistryAction.Pull, HttpMethod.Get, image, "blobs/" + digest,
                request => request.Headers.Range = offset > 0 ? new RangeHeaderValue(offset, null) : null),
            ct);
        try
        {
            DownloadStream stream = new(response, await response.Content.ReadAsStreamAsync(ct), _timeProvider);
            if (offset > 0 && response.StatusCode != HttpStatusCode.PartialContent) await stream.SkipAsync(offset, ct);
            return stream;
        }
        catch
        {
            response.Dispose();
            throw;
        }
    }

    public void Dispose() => _connections.Dispose();

    private static SocketsHttpHandler Handler(X509Certificate2Collection? roots) => new()
    {
        ConnectTimeout = ConnectTimeout,
        PooledConnectionLifetime = TimeSpan.FromMinutes(5),
        UseCookies = false, // Harbor demands a CSRF token of requests that carry its session cookie
        Proxy = new AsciiHostProxy(HttpClient.DefaultProxy),
        SslOptions = { CertificateChainPolicy = HandshakeChainPolicy.Create(roots) },
    };

    private static void AcceptManifests(HttpRequestMessage request)
    {
        foreach (string type in ManifestTypes) request.Headers.Accept.Add(new MediaTypeWithQualityHeaderValue(type));
    }

    internal async Task<HttpResponseMessage> SendAsync(RegistryRequest request, CancellationToken ct)
    {
        ImageReference image = request.Image;
        IReadOnlyList<Uri> addresses = RegistryAddress.Of(image);
        for (Uri registry = addresses[0]; ;)
        {
            HttpClient client = _connections.Of(image.Domain);
            try
            {
                return await new RegistryExchange(request, registry, client, _tokens, FindAsync, _timeProvider).RunAsync(ct);
            }
            catch (HttpRequestException e)
            {
                bool isDistrusted = e.HttpRequestError == HttpRequestError.SecureConnectionError;
                if (isDistrusted && await SettingsAsync(image, ct) is { } known && _connections.TryTrust(known, client)) continue;
                bool lacksTls = e.HttpRequestError == HttpRequestError.ConnectionError || AnswersWithoutTls(e);
                bool hasNext = addresses.Count > 1 && registry == addresses[0]; // it is on this machine
                if (!hasNext && !(lacksTls && await MayOmitTlsAsync(registry)))
                {
                    string how = e.HttpRequestError == HttpRequestError.NameResolutionError ? "" : " cannot be reached";
                    throw new RegistryException($"{image.Domain}{how}: {ReasonOf(image, e)}", IsTemporary: true, e);
                }

                registry = RegistryAddress.WithoutTls(image, registry);
            }
            catch (OperationCanceledException e) when (!ct.IsCancellationRequested)
            {
                // A firewall may drop connections to port 443 of a registry that has only port 80.
                if (e.InnerException is not TimeoutException || !await MayOmitTlsAsync(registry))
                    throw new RegistryException($"{image.Domain} does not respond", IsTemporary: true, e);
                registry = RegistryAddress.WithoutTls(image, registry);
            }
        }

        async Task<bool> MayOmitTlsAsync(Uri tried) =>
            tried.Scheme == Uri.UriSchemeHttps && await SettingsAsync(image, ct) is { IsInsecure: true };
    }

    private async Task<Registry?> SettingsAsync(ImageReference image, CancellationToken ct) =>
        (await FindAsync(new RegistryQuery(image.Domain), ct)).Settings;

    /// <summary>
    /// Returns what the cluster has for a registry, or the reason why it is unavailable: most images need neither. A login that came
    /// with the request is tried first.
    /// </summary>
    private async Task<RegistryAccess> FindAsync(RegistryQuery query, CancellationToken ct)
    {
        RegistryAccess access;
        try
        {
            access = await _find(query, ct);
        }
        catch (RuntimeException e)
        {
            access = RegistryAccess.None with { Problem = e.Message };
        }

        if (RequestLogins.AreAlone) access = access with { Logins = [] };
        if (RequestLogins.Find(query.Registry) is not { User.Length: > 0 } own) return access;
        return access with { Logins = [new RegistryLogin { User = own.User, Password = own.Password }, .. access.Logins] };
    }

    private static bool AnswersWithoutTls(HttpRequestException e) =>
        e.HttpRequestError == HttpRequestError.SecureConnectionError
        && e.InnerException?.Message.Contains(NoTls, StringComparison.Ordinal) == true;

    private static string ReasonOf(ImageReference image, HttpRequestException e) => e.HttpRequestError switch
    {
        HttpRequestError.NameResolutionError => "no DNS response",
        _ when AnswersWithoutTls(e) =>
            $"it serves HTTP, not HTTPS; "
                + $"'cluster registry login --insecure {image.Domain}' makes nodes use it without TLS",
        HttpRequestError.SecureConnectionError => $"{(e.InnerException ?? e).Message}; 'cluster registry login --ca-cert' makes nodes trust it",
        _ => (e.InnerException ?? e).Message,
    };

    private async Task<byte[]> ReadAsync(ImageReference image, HttpContent content, CancellationToken ct)
    {
        try
        {
            await new RegistryResponses(_timeProvider).LoadAsync(content, ImageReader.MaxDocumentBytes, ct);
            return await content.ReadAsByteArrayAsync(ct);
        }
        catch (Exception e) when (e is HttpRequestException or IOException or OperationCanceledException && !ct.IsCancellationRequested)
        {
            throw new RegistryException($"{image.Domain} did not send a complete manifest: {e.Message}", IsTemporary: true, e);
        }
    }
}
