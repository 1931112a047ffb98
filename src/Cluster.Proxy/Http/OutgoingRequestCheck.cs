using System.Buffers;
using System.Net.Http.Headers;
using Microsoft.AspNetCore.Http;

namespace Cluster.Proxy.Http;

/// <summary>
/// Rejects a request that the HTTP client would not write faithfully. It runs after all rewriting, ours and YARP's.
/// </summary>
/// <remarks>
/// The proxy keeps the visitor's spelling, so it turns off the validation that <see cref="SocketsHttpHandler"/> relies
/// on. That handler copies a target into the connection's buffer up to the first non-ASCII character, but sends the
/// target's full length. The remainder is then whatever the previous request left in the buffer. Methods and header
/// names need no check, because <see cref="HttpRequestMessage"/> accepts only tokens for them.
/// </remarks>
internal sealed class OutgoingRequestCheck(HttpMessageHandler inner) : DelegatingHandler(inner)
{
    /// <summary>Header values travel as Latin-1, one character for each byte, so UTF-8 passes unchanged.</summary>
    private static readonly SearchValues<char> HeaderValueCharacters = SearchValues.Create([
        .. Enumerable.Range(0, 256).Select(static code => (char)code).Except("\0\r\n"),
    ]);

    /// <exception cref="BadHttpRequestException">The request is malformed. Nothing was sent.</exception>
    protected override Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request,
        CancellationToken cancellationToken
    )
    {
        if (!IsValid(request))
        {
            throw new BadHttpRequestException("the request cannot be forwarded unchanged");
        }

        return base.SendAsync(request, cancellationToken);
    }

    private static bool IsValid(HttpRequestMessage request)
    {
        if (!RequestSyntax.IsTarget(request.RequestUri!.PathAndQuery))
        {
            return false;
        }

        if (!HasValidValues(request.Headers))
        {
            return false;
        }

        // The client would add a second Host header, with the task's address, to one that it cannot parse.
        if (request.Headers.NonValidated.Contains("Host") && request.Headers.Host is null)
        {
            return false;
        }

        return request.Content is null || HasValidValues(request.Content.Headers);
    }

    private static bool HasValidValues(HttpHeaders headers)
    {
        foreach ((_, HeaderStringValues values) in headers.NonValidated)
        {
            foreach (string value in values)
            {
                if (value.AsSpan().ContainsAnyExcept(HeaderValueCharacters))
                {
                    return false;
                }
            }
        }

        return true;
    }
}
