using Cluster.Model.Identities;

namespace Cluster.Manager.Scopes;

/// <summary>Words the denials of a scope: what was denied, why, and what would allow it.</summary>
internal static class Denial
{
    /// <summary>A denial that no grant lifts.</summary>
    public static ClusterError Of(string reason) => new(ErrorKind.PermissionDenied, reason);

    public static ClusterError Needing(GrantKind kind, string name, string reason) =>
        Of($"{reason}; an administrator can allow it with --grant {new Grant(kind, name)}");

    public static ClusterError OfHost(string setting) =>
        Of($"{setting} reaches the host; an administrator can allow it with --grant host");

    /// <summary>The same words whether the object exists or not.</summary>
    public static ClusterError OfForeign(GrantKind kind, string noun, string name) =>
        Needing(kind, name, $"{noun} {name} does not belong to these stacks");

    public static ClusterError OfStack(string stack) =>
        Of($"stack {stack} is not one of them; an administrator can allow it with --stack {stack}");

    /// <summary>Names the object that an error is about.</summary>
    public static ClusterError? In(this ClusterError? error, string subject) =>
        error is null ? null : error with { Message = $"{subject}: {error.Message}" };

    /// <summary>Returns the first error of the items, or null.</summary>
    public static ClusterError? FirstError<T>(this IEnumerable<T> items, Func<T, ClusterError?> check) =>
        items.Select(check).FirstOrDefault(static error => error is not null);
}
