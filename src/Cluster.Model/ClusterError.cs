namespace Cluster.Model;

/// <summary>The category of an expected error. Each maps to one gRPC status (see Manager).</summary>
public enum ErrorKind
{
    /// <summary>The request itself is invalid, whatever the state of the cluster.</summary>
    Invalid,
    NotFound,
    AlreadyExists,

    /// <summary>The current state does not allow the request.</summary>
    FailedPrecondition,

    /// <summary>The object has changed since the version given in the request.</summary>
    OutOfSequence,
    PermissionDenied,
    LimitExceeded,

    /// <summary>The request is valid, and will succeed once the load drops.</summary>
    Busy,

    /// <summary>The feature is not implemented yet.</summary>
    Unsupported,
}

/// <summary>An expected error. Its message says what was rejected, why, and what to do.</summary>
public sealed record ClusterError(ErrorKind Kind, string Message)
{
    /// <summary>One of <see cref="ErrorReasons"/>, or empty if the kind says all that a program needs.</summary>
    public string Reason { get; private init; } = "";

    public ClusterError With(string reason) => this with { Reason = reason };

    public static ClusterError Invalid(string message) => new(ErrorKind.Invalid, message);

    public static ClusterError NotFound(string message) => new(ErrorKind.NotFound, message);

    public static ClusterError AlreadyExists(string message) => new(ErrorKind.AlreadyExists, message);

    public static ClusterError FailedPrecondition(string message) => new(ErrorKind.FailedPrecondition, message);

    public static ClusterError Unsupported(string message) => new(ErrorKind.Unsupported, message);
}

/// <summary>Either a value or an error.</summary>
public readonly struct Result<T>
{
    private readonly T? _value;

    private Result(T? value, ClusterError? error) => (_value, Error) = (value, error);

    public ClusterError? Error { get; }

    public bool IsOk => Error is null;

    public T Value => Error is null ? _value! : throw new InvariantException($"a refused result has no value: {Error.Message}");

    public static implicit operator Result<T>(T value) => new(value, null);

    public static implicit operator Result<T>(ClusterError error) => new(default, error);
}
