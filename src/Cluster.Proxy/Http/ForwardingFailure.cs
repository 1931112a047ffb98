using Cluster.Model.Parsing;
using Microsoft.AspNetCore.Http;
using Yarp.ReverseProxy.Forwarder;

namespace Cluster.Proxy.Http;

/// <summary>Explains for the access log why a request got no whole response from its task.</summary>
internal static class ForwardingFailure
{
    public const string ClientLeft = "the client closed the connection";

    public static string Describe(ForwarderError error, Exception? failure, int port, TimeSpan timeout)
    {
        if (RefusalIn(failure) is { } refusal)
        {
            return $"the request was refused: {refusal.Message}";
        }

        if (failure is HttpRequestException { HttpRequestError: HttpRequestError.ConnectionError })
        {
            return $"cannot connect to port {port} of the task: {CauseOf(failure)}";
        }

        return error switch
        {
            ForwarderError.RequestCanceled or ForwarderError.ResponseBodyCanceled => ClientLeft,
            ForwarderError.UpgradeRequestCanceled or ForwarderError.UpgradeResponseCanceled => ClientLeft,
            ForwarderError.RequestBodyCanceled or ForwarderError.RequestBodyClient =>
                "the request's body was not sent completely",
            ForwarderError.RequestBodyDestination => "the task did not read the request's whole body",
            _ when failure is OperationCanceledException => NoProgress(timeout),
            ForwarderError.Request => $"no valid response from port {port} of the task: {CauseOf(failure)}",
            ForwarderError.ResponseHeaders => $"the task's response is malformed: {CauseOf(failure)}",
            ForwarderError.ResponseBodyDestination => Incomplete(failure),
            _ => $"the transfer failed: {CauseOf(failure)}",
        };
    }

    public static string NoProgress(TimeSpan timeout) =>
        $"no progress within the timeout of {GoDuration.Format(timeout)}";

    public static string Incomplete(Exception? failure) => $"the task's response is incomplete: {CauseOf(failure)}";

    /// <summary>Finds the refusal of the request or its body, such as 413.</summary>
    public static BadHttpRequestException? RefusalIn(Exception? failure) =>
        failure switch
        {
            null => null,
            BadHttpRequestException refusal => refusal,
            AggregateException several => several
                .InnerExceptions.Select(RefusalIn)
                .MaxBy(static one => one?.StatusCode),
            _ => RefusalIn(failure.InnerException),
        };

    public static string CauseOf(Exception? failure) =>
        failure switch
        {
            null => "unknown cause",
            OperationCanceledException => "timed out",
            HttpIOException { HttpRequestError: HttpRequestError.ResponseEnded } => "it closed the connection",

            // The message would quote bytes of the response.
            HttpRequestException { HttpRequestError: HttpRequestError.InvalidResponse } => "it is not valid HTTP",
            { InnerException: { } inner } => CauseOf(inner),
            _ => failure.Message,
        };
}
