using System.Net.Http.Headers;
using Cluster.Model.Scaling;
using Cluster.Proxy.Http;
using Google.Protobuf;
using Grpc.Health.V1;
using Microsoft.AspNetCore.Http;
using GrpcStatus = Grpc.Core.StatusCode;

namespace Cluster.Proxy.Routing;

/// <summary>The call of gRPC's health checking protocol. It has no effect, and a server that lacks it responds too.</summary>
internal static class GrpcHealthCall
{
    private const string Method = "/grpc.health.v1.Health/Check";
    private const int MaxResponseBytes = 64 << 10;

    /// <summary>A gRPC message begins with a compression flag and its length.</summary>
    private const int PrefixBytes = 5;

    private static readonly byte[] EmptyMessage = new byte[PrefixBytes];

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

            // Clients fail a call that ends without a status.
            null when response.IsSuccessStatusCode => ProbeStatus.NoResponse,
            _ => (int)response.StatusCode,
        };
    }

    private static async Task<GrpcStatus?> ReadBodyAsync(HttpResponseMessage response, CancellationToken ct)
    {
        await response.Content.LoadIntoBufferAsync(MaxResponseBytes, ct);
        byte[] body = await response.Content.ReadAsByteArrayAsync(ct);
        return IsNotServing(body) ? GrpcStatus.Unavailable : StatusIn(response.TrailingHeaders);
    }

    private static bool IsNotServing(ReadOnlySpan<byte> body)
    {
        if (body.Length < PrefixBytes)
        {
            return false;
        }

        try
        {
            HealthCheckResponse message = HealthCheckResponse.Parser.ParseFrom(body[PrefixBytes..]);
            return message.Status == HealthCheckResponse.Types.ServingStatus.NotServing;
        }
        catch (InvalidProtocolBufferException)
        {
            // A server with one handler for all methods responds with a message of its own.
            return false;
        }
    }

    private static GrpcStatus? StatusIn(HttpResponseHeaders headers)
    {
        headers.NonValidated.TryGetValues("grpc-status", out HeaderStringValues value);
        return Enum.TryParse(value.ToString(), out GrpcStatus status) ? status : null;
    }
}
