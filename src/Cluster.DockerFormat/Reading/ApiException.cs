using Cluster.Model;

namespace Cluster.DockerFormat.Reading;

/// <summary>A rejected request: its status, and a message that says what was rejected, why, and what to do.</summary>
public sealed class ApiException(int status, string message) : Exception(message)
{
    public int Status { get; } = status;

    public static ApiException Invalid(string message) => new(400, message);

    public static ApiException NotFound(string message) => new(404, message);

    public static ApiException Unsupported(string message) => new(501, message);
}

public static class ApiResults
{
    public static T OrRefuse<T>(this Result<T> result) => result.Error is { } error ? throw ApiException.Invalid(error.Message) : result.Value;

    /// <summary>Returns the value or throws, adding the field to an error that does not name it.</summary>
    public static T OrRefuse<T>(this Result<T> result, string field) =>
        result.Error is { } error ? throw ApiException.Invalid($"{field}: {error.Message}") : result.Value;
}
