using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;

namespace Cluster.Raft;

/// <summary>
/// Checks that stay active in release builds. A violation is a bug in this library, and continuing could lose data.
/// </summary>
internal static class Invariant
{
    public static void Check([DoesNotReturnIf(false)] bool condition, [CallerArgumentExpression(nameof(condition))] string? what = null)
    {
        if (!condition) throw new InvariantViolatedException($"Raft invariant broken: {what}");
    }
}

/// <summary>
/// An invariant was violated by a bug, or by false data from a peer or disk. The member must stop; its synced state is
/// intact.
/// </summary>
public sealed class InvariantViolatedException(string message) : Exception(message);
