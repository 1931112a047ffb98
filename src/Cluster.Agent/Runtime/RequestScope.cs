using Cluster.Api.Roles;
using Grpc.Core;

namespace Cluster.Agent.Runtime;

/// <summary>
/// The limits of a scoped identity, for all work that is done for its build or its image archive. The manager decides;
/// for every other caller nothing is checked.
/// </summary>
public static class RequestScope
{
    private static readonly AsyncLocal<IImageGate?> Gate = new();

    /// <summary>Keeps the caches of scopes apart. Empty for a caller without a scope.</summary>
    public static string CacheKey => Gate.Value?.CacheKey ?? "";

    /// <summary>Whether the work must stay away from the node and its private networks.</summary>
    public static bool DeniesHost => Gate.Value is { AllowsHost: false };

    /// <inheritdoc cref="IImageGate.IsFirewalled"/>
    public static bool IsFirewalled => Gate.Value is { IsFirewalled: true };

    /// <summary>Applies the limits of the call's caller until the calling method returns.</summary>
    public static void Use(ServerCallContext context) =>
        Gate.Value = context.UserState.TryGetValue(typeof(IImageGate), out object? gate) ? (IImageGate)gate : null;

    /// <exception cref="RuntimeException">The caller may not read the image.</exception>
    public static async Task RequireUseAsync(string reference, IReadOnlyList<Registry> logins, CancellationToken ct)
    {
        if (Gate.Value is { } gate && await gate.CheckUseAsync(reference, logins, ct) is { } denied)
        {
            throw new RuntimeException(denied.Message, IsTemporary: false);
        }
    }

    /// <exception cref="RuntimeException">The caller may not give an image this name.</exception>
    public static void RequireName(string name)
    {
        if (Gate.Value?.CheckName(name) is { } denied)
        {
            throw new RuntimeException(denied.Message, IsTemporary: false);
        }
    }
}
