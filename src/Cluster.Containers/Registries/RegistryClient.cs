using System.Net;
using System.Net.Http.Headers;
using System.Net.Http.Json;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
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

    private const int MaxErrorBytes = 64 * 1024, MaxRedirects = 5, MaxPauses = 3;

    /// <summary>A longer <c>Retry-After</c> is reported instead of waited for.</summary>
    private static readonly TimeSpan LongestPause = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(10), AnswerTimeout = TimeSpan.FromSeconds(30);

    /// <summary>
    /// Before it answers, a registry may store what it was sent, and a proxy may fetch a whole layer.
    /// </summary>
    private static readonly TimeSpan StoreTimeout = TimeSpan.FromMinutes(5);

    private static readonly string[] ManifestTypes =
    [
        "application/vnd.oci.image.index.v1+json", "application/vnd.docker.distribution.manifest.list.v2+json",
        "application/vnd.oci.image.manifest.v1+json", "application/vnd.docker.distribution.manifest.v2+json",
    ];

    private readonly RegistryConnections _connections;
    private readonly Func<string, CancellationToken, Task<Registry?>> _find;
    private readonly RegistryTokens _tokens;
    private readonly TimeProvider _timeProvider;

    /// <param name="find">Returns the cluster's record for a registry, or null if there is none.</param>
    /// <param name="timeProvider">The clock for token expiry and timeouts.</param>
    public RegistryClient(Func<string, CancellationToken, Task<Registry?>> find, TimeProvider timeProvider)
        : this(Handler, find, timeProvider)
    {
    }

    internal RegistryClient(
        Func<X509Certificate2Collection?, HttpMessageHandler> handlerOf, Func<string, CancellationToken, Task<Registry?>> find,
        TimeProvider timeProvider)
    {
        _connections = new RegistryConnections(roots =>
            new HttpClient(handlerOf(roots)) { Timeout = Timeout.InfiniteTimeSpan, MaxResponseContentBufferSize = ImageReader.MaxDocumentBytes });
        _find = find;
        _tokens = new RegistryTokens(timeProvider);
        _timeProvider = timeProvider;
    }

    public string NameFor(ImageReference image) => image.Domain;

    /// <summary>Returns the mirrors of the image's registry.</summary>
    public async Task<ValueList<string>> MirrorsAsync(ImageReference image, CancellationToken ct) =>
        (await FindAsync(image, ct)).Known?.Mirrors ?? [];

    public async Task<(DescriptorDocument Descriptor, byte[] Content)> ManifestAsync(ImageReference image, string? digest, CancellationToken ct)
    {
        using HttpResponseMessage response = await SendAsync(HttpMethod.Get, image, "manifests/" + (digest ?? image.Tag), AcceptManifests, ct);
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
        using HttpResponseMessage response = await SendAsync(HttpMethod.Head, image, "manifests/" + image.Tag, AcceptManifests, ct);
        return response.Headers.TryGetValues("Docker-Content-Digest", out IEnumerable<string>? values) && values.First() is { } digest
            && BlobDigest.IsValid(digest) ? digest : (await ManifestAsync(image, digest: null, ct)).Descriptor.Digest!;
    }

    /// <summary>Verifies that the registry accepts the known credentials.</summary>
    public async Task EnterAsync(string registry, CancellationToken ct)
    {
        ImageReference any = ImageReference.Parse(registry + "/any").Value;
        using HttpResponseMessage response = await SendAsync(HttpMethod.Get, any, "/v2/", static _ => { }, ct);
    }

    public async Task<Stream> BlobAsync(ImageReference image, string digest, long offset, CancellationToken ct)
    {
        HttpResponseMessage response = await SendAsync(
            HttpMethod.Get, image, "blobs/" + digest, request => request.Headers.Range = offset > 0 ? new RangeHeaderValue(offset, null) : null, ct);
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
        Proxy = new AsciiHostProxy(HttpClient.DefaultProxy),
        SslOptions = { CertificateChainPolicy = HandshakeChainPolicy.Create(roots) },
    };

    private static void AcceptManifests(HttpRequestMessage request)
    {
        foreach (string type in ManifestTypes) request.Headers.Accept.Add(new MediaTypeWithQualityHeaderValue(type));
    }

    /// <param name="method">The HTTP method.</param>
    /// <param name="image">Identifies the repository.</param>
    /// <param name="path">A path below the repository, or a location that the registry returned.</param>
    /// <param name="prepare">Completes the request. Called for each attempt.</param>
    /// <param name="ct">Cancels the request.</param>
    internal async Task<HttpResponseMessage> SendAsync(
        HttpMethod method, ImageReference image, string path, Action<HttpRequestMessage> prepare, CancellationToken ct)
    {
        IReadOnlyList<Uri> addresses = RegistryAddress.Of(image);
        for (Uri registry = addresses[0]; ;)
        {
            HttpClient client = _connections.Of(image.Domain);
            try
            {
                return await SendAsync(client, method, image, registry, path, prepare, ct);
            }
            catch (HttpRequestException e)
            {
                bool isDistrusted = e.HttpRequestError == HttpRequestError.SecureConnectionError;
                if (isDistrusted && await FindAsync(image, ct) is (Registry known, _) && _connections.TryTrust(known, client)) continue;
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
            tried.Scheme == Uri.UriSchemeHttps && await FindAsync(image, ct) is ({ IsInsecure: true }, _);
    }

    private async Task<HttpResponseMessage> SendAsync(
        HttpClient client, HttpMethod method, ImageReference image, Uri registry, string path,
        Action<HttpRequestMessage> prepare, CancellationToken ct)
    {
        using CancellationTokenSource timeout = new(AnswerTimeout, _timeProvider);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, ct);
        Uri address = RegistryAddress.Follow(registry, path);
        bool isDownload = method == HttpMethod.Get && path.StartsWith("blobs/", StringComparison.Ordinal);
        bool isRenewed = false;
        Registry? known = null;
        string? problem = null;
        for (int redirects = 0, pauses = 0; ;)
        {
            using HttpRequestMessage request = new(method, address);
            request.Headers.Authorization = RegistryAddress.IsOf(image, registry, address) ? _tokens.Get(image) : null;
            prepare(request);
            timeout.CancelAfter(request.Content is null && !isDownload ? AnswerTimeout : StoreTimeout);
            if (request.Content is BlobContent blob) blob.Progressed = () => timeout.CancelAfter(StoreTimeout);
            HttpResponseMessage response = await client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, either.Token);
            if (response.IsSuccessStatusCode) return response;
            using (response)
            {
                // The framework follows redirects and drops the login. Within the registry, the login is shown again.
                Uri last = request.RequestUri!;
                if (response.StatusCode == HttpStatusCode.Unauthorized && RegistryAddress.IsOf(image, registry, last))
                {
                    if (last != address && request.Method == method && redirects++ < MaxRedirects)
                    {
                        address = last;
                        continue;
                    }

                    if (!isRenewed)
                    {
                        isRenewed = true;
                        (known, problem) = await FindAsync(image, ct);
                        timeout.CancelAfter(AnswerTimeout);
                        bool isPlain = registry.Scheme == Uri.UriSchemeHttp && known is { IsInsecure: true };
                        if (await _tokens.RenewAsync(client, image, response, known, isPlain, either.Token)) continue;
                    }
                }

                if (PauseOf(response) is { } pause && pause <= LongestPause && pauses++ < MaxPauses)
                {
                    timeout.CancelAfter(Timeout.InfiniteTimeSpan);
                    await Task.Delay(pause, _timeProvider, ct);
                    isRenewed = false; // a token may have expired meanwhile
                    continue;
                }

                string who = known is { User: Registry.IdentityTokenUser } ? "this identity token"
                    : known is { User.Length: > 0 } ? known.User
                    : $"everybody: {problem ?? "see 'cluster registry login'"}";
                throw await RefusalAsync(image, response, who, ct);
            }
        }
    }

    /// <summary>
    /// Returns the cluster's record for the image's registry, or the reason why it is unavailable. Most images need
    /// neither.
    /// </summary>
    private async Task<(Registry? Known, string? Problem)> FindAsync(ImageReference image, CancellationToken ct)
    {
        try
        {
            return (await _find(image.Domain, ct), null);
        }
        catch (RuntimeException e)
        {
            return (null, e.Message);
        }
    }

    private static bool AnswersWithoutTls(HttpRequestException e) =>
        e.HttpRequestError == HttpRequestError.SecureConnectionError
        && e.InnerException?.Message.Contains(NoTls, StringComparison.Ordinal) == true;

    /// <summary>How long a busy registry asks to be left alone; null: it is not busy, or does not say.</summary>
    private TimeSpan? PauseOf(HttpResponseMessage response)
    {
        if (response.StatusCode is not (HttpStatusCode.TooManyRequests or HttpStatusCode.ServiceUnavailable))
            return null;
        TimeSpan? pause = response.Headers.RetryAfter?.Delta
            ?? response.Headers.RetryAfter?.Date - (response.Headers.Date ?? _timeProvider.GetUtcNow());
        return pause < TimeSpan.Zero ? TimeSpan.Zero : pause;
    }

    private static string ReasonOf(ImageReference image, HttpRequestException e) => e.HttpRequestError switch
    {
        HttpRequestError.NameResolutionError => "no DNS response",
        _ when AnswersWithoutTls(e) =>
            $"it serves HTTP, not HTTPS; "
                + $"'cluster registry login --insecure {image.Domain}' makes nodes use it without TLS",
        HttpRequestError.SecureConnectionError => $"{(e.InnerException ?? e).Message}; 'cluster registry login --ca-cert' makes nodes trust it",
        _ => (e.InnerException ?? e).Message,
    };

    /// <param name="image">The requested image.</param>
    /// <param name="response">The error response.</param>
    /// <param name="who">The user that made the request.</param>
    /// <param name="ct">Cancels the operation.</param>
    private async Task<RegistryException> RefusalAsync(ImageReference image, HttpResponseMessage response, string who, CancellationToken ct)
    {
        int status = (int)response.StatusCode;
        string said = await ErrorAsync(response.Content, ct) is { } error ? $" ({error})" : "";
        return response.StatusCode switch
        {
            HttpStatusCode.NotFound => new RegistryException($"{image.Domain} does not have it{said}", IsTemporary: false) { IsMissing = true },
            HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden => new RegistryException(
                $"{image.Domain} does not have it, or not for {who}{said}", IsTemporary: false) { IsForbidden = true },
            _ when PauseOf(response) is { } pause => new RegistryException(
                $"{image.Domain} responded with {status}{said}, and asks to retry in {(long)pause.TotalSeconds} s",
                IsTemporary: true)
            {
                AsksForPause = true,
            },
            _ => new RegistryException($"{image.Domain} responded with {status}{said}", IsTemporary: status is 408 or 429 or >= 500),
        };
    }

    /// <summary>Returns the registry's own error message.</summary>
    private async Task<string?> ErrorAsync(HttpContent content, CancellationToken ct)
    {
        try
        {
            await LoadAsync(content, MaxErrorBytes, ct);
            ErrorsDocument? document = await content.ReadFromJsonAsync(RegistryDocumentsContext.Default.ErrorsDocument, ct);
            return document?.Errors is [{ } first, ..] ? first.Message ?? first.Code : null;
        }
        catch (Exception e) when (!ct.IsCancellationRequested
            && e is JsonException or HttpRequestException or IOException or InvalidOperationException or OperationCanceledException)
        {
            return null; // a page for people, say
        }
    }

    /// <summary>Buffers the body with a timeout: a server may stall after sending the headers.</summary>
    private async Task LoadAsync(HttpContent content, int maxBytes, CancellationToken ct)
    {
        using CancellationTokenSource timeout = new(AnswerTimeout, _timeProvider);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, ct);
        await content.LoadIntoBufferAsync(maxBytes, either.Token);
    }

    private async Task<byte[]> ReadAsync(ImageReference image, HttpContent content, CancellationToken ct)
    {
        try
        {
            await LoadAsync(content, ImageReader.MaxDocumentBytes, ct);
            return await content.ReadAsByteArrayAsync(ct);
        }
        catch (Exception e) when (e is HttpRequestException or IOException or OperationCanceledException && !ct.IsCancellationRequested)
        {
            throw new RegistryException($"{image.Domain} did not send a complete manifest: {e.Message}", IsTemporary: true, e);
        }
    }
}
