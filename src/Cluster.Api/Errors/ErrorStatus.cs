using Grpc.Core;

namespace Cluster.Api.Errors;

/// <summary>Maps each kind of error to its gRPC status. The message is passed unchanged.</summary>
public static class ErrorStatus
{
    public static RpcException ToRpcException(this ClusterError error) =>
        error.Reason.Length == 0 ? new(error.ToStatus()) : new(error.ToStatus(), new Metadata { { ErrorReasons.Trailer, error.Reason } });

    /// <summary>Returns one of <see cref="ErrorReasons"/>, or null.</summary>
    public static string? Reason(this RpcException e) =>
        e.Trailers.GetValue(ErrorReasons.Trailer) ?? Model.Health.ReleasedMessages.ReasonOfError(e.Status.Detail);

    public static Status ToStatus(this ClusterError error) => new(CodeOf(error.Kind), error.Message);

    public static T OrThrow<T>(this Result<T> result) => result.Error is { } error ? throw error.ToRpcException() : result.Value;

    private static StatusCode CodeOf(ErrorKind kind) => kind switch
    {
        ErrorKind.Invalid => StatusCode.InvalidArgument,
        ErrorKind.NotFound => StatusCode.NotFound,
        ErrorKind.AlreadyExists => StatusCode.AlreadyExists,
        ErrorKind.FailedPrecondition => StatusCode.FailedPrecondition,
        ErrorKind.OutOfSequence => StatusCode.Aborted,
        ErrorKind.PermissionDenied => StatusCode.PermissionDenied,
        ErrorKind.LimitExceeded => StatusCode.ResourceExhausted,
        ErrorKind.Busy => StatusCode.Unavailable,
        ErrorKind.Unsupported => StatusCode.Unimplemented,
        _ => StatusCode.Unknown,
    };
}

/// <summary>Describes a failed call to the user, using the server's own message if there is one.</summary>
public static class RpcErrorText
{
    /// <summary>Has the same status as a missing leader, although the manager has responded.</summary>
    public const string NodeLost = "the connection to the node was lost during the command: it may still be running";

    public static string Of(RpcException e) => e.StatusCode switch
    {
        StatusCode.Unavailable when IsFromContainerd(e) || e.Status.Detail == NodeLost => Detail(e),
        StatusCode.Unavailable => $"the cluster does not respond: {Detail(e)}; it may have no leader at the moment, try again",
        StatusCode.DeadlineExceeded => "the cluster did not respond in time; the request may still take effect: check before trying again",
        StatusCode.Unimplemented when e.Status.Detail.Length == 0 => "the daemon does not support this command: is it an older version?",
        _ => Detail(e),
    };

    /// <summary>
    /// Returns whether the node did respond, with an error of its containerd. Such an error is temporary, like a missing leader,
    /// and so has the same status. Every version writes it as <c>OPERATION: containerd: …</c>.
    /// </summary>
    public static bool IsFromContainerd(RpcException e) => e.Status.Detail.Contains(": containerd: ", StringComparison.Ordinal);

    private static string Detail(RpcException e) => e.Status.Detail.Length > 0 ? e.Status.Detail : e.StatusCode.ToString();
}
