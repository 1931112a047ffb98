using System.Net.Http.Headers;
using Cluster.Model.Scaling;
using Cluster.Proxy.Http;
using Microsoft.AspNetCore.Http;
using GrpcStatus = Grpc.Core.StatusCode;

namespace Cluster.Proxy.Routing;

/// <summary>The call of gRPC's health checking protocol. It has no effect, and a server that lacks it responds too.</summary>
internal static class GrpcHealthCall
{
    private const string Method = "/grpc.health.v1.Health/Check";
    private const int MaxResponseBytes = 256;

    /// <summary>The prefix of a gRPC message: no compression, and a length of zero.</summary>
    private static readonly byte[] EmptyMessage = new byte[5];

    /// <summary>A message of two bytes: field 1, the status, with the value NOT_SERVING.</summary>
    private static ReadOnlySpan<byte> NotServingMessage => [0, 0, 0, 0, 2, 0x08, 2];

    /// <summary>Turns a request into the call, and keeps its server and headers.</summary>
    public static void Prepare(HttpRequestMessage request)
    {
        request.Method = HttpMethod.Post;
        request.RequestUri = new Uri(request.RequestUri!, Method);
        request.Version = HttpVersion.Version20;
        request.Headers.TE.Add(new("trailers"));
        request.Content = new ByteArrayContent(EmptyMessage) { Headers = { ContentType = new("application/grpc") } };
    }

    public static bool IsGrpc(HttpResponseMessage response)
    {
        bool hasType = ProxiedRequest.IsGrpcType(response.Content.Headers.ContentType?.MediaType);
        return response.Version == HttpVersion.Version20 && (hasType || StatusIn(response.Headers) is not null);
    }

    /// <summary>
    /// Returns the <see cref="ProbeStatus"/>. Other errors than these three are how healthy servers and their
    /// interceptors refuse an unknown method or caller.
    /// </summary>
    public static async Task<int> ReadStatusAsync(HttpResponseMessage response, CancellationToken ct)
    {
        if (!IsGrpc(response))
        {
            return ProbeStatus.NoResponse;
        }

        GrpcStatus? status = StatusIn(response.Headers) ?? await ReadBodyAsync(response, ct);
        return status switch
        {
            GrpcStatus.Unavailable => StatusCodes.Status503ServiceUnavailable,
            GrpcStatus.Internal or GrpcStatus.DataLoss => StatusCodes.Status500InternalServerError,
            _ => (int)response.StatusCode,
        };
    }

    private static async Task<GrpcStatus?> ReadBodyAsync(HttpResponseMessage response, CancellationToken ct)
    {
        byte[] body = new byte[MaxResponseBytes];
        Stream stream = await response.Content.ReadAsStreamAsync(ct);
        int length = await stream.ReadAtLeastAsync(body, body.Length, throwOnEndOfStream: false, ct);
        bool isNotServing = body.AsSpan(0, length).SequenceEqual(NotServingMessage);
        return isNotServing ? GrpcStatus.Unavailable : StatusIn(response.TrailingHeaders);
    }

    private static GrpcStatus? StatusIn(HttpResponseHeaders headers)
    {
        headers.NonValidated.TryGetValues("grpc-status", out HeaderStringValues value);
        return Enum.TryParse(value.ToString(), out GrpcStatus status) ? status : null;
    }
}
