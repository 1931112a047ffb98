using System.Runtime.CompilerServices;
using Cluster.Store;
using Cluster.Store.Replication;
using Cluster.Testing.Control;

namespace Cluster.UnitTests.Compatibility;

/// <summary>
/// Checks every transaction of every <see cref="ControlScene"/>. A cluster at a released feature level may include a
/// manager of that release, so it must store no field, enum value or table that the release does not know.
/// </summary>
internal static class FeatureLevelGuard
{
    [ModuleInitializer]
    internal static void Install() => ControlScene.Sealing = Check;

    /// <summary>Describes the first part of the transaction's log entry that the protocol lacks, if any.</summary>
    public static string? FindUnknown(ReleasedProtocol protocol, WorkingTransaction transaction)
    {
        byte[] entry = EntryBuilder.Build(transaction, term: 1, actor: "test", requestId: default);
        return protocol.FindUnknown($".{Cluster.Api.Storage.Entry.Descriptor.FullName}", entry);
    }

    private static void Check(WorkingTransaction transaction)
    {
        if (transaction.Cluster is not { FeatureLevel: int level })
        {
            return;
        }

        if (Release.ThatFroze(level) is not { } release)
        {
            return;
        }

        if (FindUnknown(release.Protocol, transaction) is { } unknown)
        {
            throw new InvalidOperationException(
                $"a cluster at feature level {level} stores data that release {release.Commit} does not know "
                    + $"({unknown}): store it only at a higher level, as FeatureLevels describes"
            );
        }
    }
}
