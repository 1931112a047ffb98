using System.Net;
using System.Net.Http.Json;
using System.Text.Json;

namespace Cluster.Containers.Registries;

/// <summary>Reads what the responses of registries and of their token servers have in common.</summary>
internal sealed class RegistryResponses(TimeProvider timeProvider)
{
    /// <summary>How often one request is repeated for a busy server.</summary>
    public const int MaxPauses = 3;

    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    /// <summary>A longer <c>Retry-After</c> is reported instead of waited for.</summary>
    public static readonly TimeSpan MaxPause = TimeSpan.FromMinutes(1);

    private const int MaxErrorBytes = 64 * 1024;

    public static bool IsTemporary(HttpResponseMessage response) => (int)response.StatusCode is 408 or 429 or >= 500;

    /// <summary>Returns how long a busy server asks clients to wait. Null if it is not busy, or does not say.</summary>
    public TimeSpan? PauseOf(HttpResponseMessage response)
    {
        if (response.StatusCode is not (HttpStatusCode.TooManyRequests or HttpStatusCode.ServiceUnavailable))
        {
            return null;
        }

        DateTimeOffset now = response.Headers.Date ?? timeProvider.GetUtcNow();
        TimeSpan? pause = response.Headers.RetryAfter?.Delta ?? response.Headers.RetryAfter?.Date - now;
        return pause < TimeSpan.Zero ? TimeSpan.Zero : pause;
    }

    /// <summary>Describes a response that says nothing about the image or the login.</summary>
    /// <param name="server">The subject of the message.</param>
    /// <param name="response">The error response.</param>
    /// <param name="ct">Cancels the operation.</param>
    public async Task<RegistryException> FailureAsync(string server, HttpResponseMessage response, CancellationToken ct)
    {
        string message = $"{server} responded with {(int)response.StatusCode}{await QuoteAsync(response, ct)}";
        if (PauseOf(response) is not { } pause)
        {
            return new RegistryException(message, IsTemporary(response));
        }

        return new RegistryException($"{message}, and asks to retry in {(long)pause.TotalSeconds} s", IsTemporary: true)
        {
            AsksForPause = true,
        };
    }

    /// <summary>Returns the server's own error message in parentheses, after a space. Empty if there is none.</summary>
    public async Task<string> QuoteAsync(HttpResponseMessage response, CancellationToken ct)
    {
        try
        {
            await LoadAsync(response.Content, MaxErrorBytes, ct);
            ErrorsDocument? document = await response.Content.ReadFromJsonAsync(
                RegistryDocumentsContext.Default.ErrorsDocument,
                ct
            );
            return document?.Text() is { Length: > 0 } text ? $" ({text})" : "";
        }
        catch (Exception e) when (!ct.IsCancellationRequested && IsUnreadable(e))
        {
            // An HTML page, for example.
            return "";
        }
    }

    /// <summary>Buffers the body with a timeout: a server may stall after sending the headers.</summary>
    public async Task LoadAsync(HttpContent content, int maxBytes, CancellationToken ct)
    {
        using CancellationTokenSource timeout = new(Timeout, timeProvider);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, ct);
        await content.LoadIntoBufferAsync(maxBytes, either.Token);
    }

    private static bool IsUnreadable(Exception e) =>
        e
            is JsonException
                or HttpRequestException
                or IOException
                or InvalidOperationException
                or OperationCanceledException;
}
