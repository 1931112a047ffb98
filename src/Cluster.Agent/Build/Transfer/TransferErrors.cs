using Cluster.Agent.Runtime;

namespace Cluster.Agent.Build.Transfer;

internal static class TransferErrors
{
    /// <summary>The error for a client that does not follow transfers.proto.</summary>
    public static RuntimeException Invalid(string reason) =>
        new($"the file transfer is invalid: {reason}", IsTemporary: false);
}
