using Grpc.Core;

namespace Cluster.Client.CommandLine;

/// <summary>Turns an expected failure into one line for the user.</summary>
internal static class ErrorText
{
    /// <summary>Returns null if the exception is a bug.</summary>
    public static string? Describe(Exception e) =>
        e switch
        {
            OperationCanceledException or RpcException { StatusCode: StatusCode.Cancelled } => "interrupted",
            RpcException failure => RpcErrorText.Of(failure),
            CodecException =>
                $"cannot parse the daemon's response ({e.Message}): are 'cluster' and 'clusterd' the same version?",
            CliException or IOException or UnauthorizedAccessException => e.Message,
            _ => null,
        };
}
