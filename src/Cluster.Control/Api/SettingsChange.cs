using System.Collections.Immutable;
using Cluster.Control.Routes;
using Cluster.Model.Routes;

namespace Cluster.Control.Api;

/// <summary>A change of the cluster's settings, which is stored whole or not at all.</summary>
/// <param name="Version">The version of the cluster record on which it is based.</param>
/// <param name="UnlockKey">A random key, which becomes the unlock key when autolock is switched on.</param>
public sealed record SettingsChange(ulong Version, ClusterSpec Spec, ImmutableArray<byte> UnlockKey)
{
    /// <summary>Null leaves the settings for routes as they are.</summary>
    public Func<StoreView, RouteSettings, RouteSettings>? Routes { get; init; }

    /// <summary>See <see cref="RegistryCommands.ReplaceSettings"/>.</summary>
    public ValueList<Registry> Registries { get; init; } = [];

    /// <param name="transaction">Is left unchanged on error.</param>
    public Result<ClusterRecord> Apply(WorkingTransaction transaction)
    {
        Savepoint before = transaction.Mark();
        if (ApplyParts(transaction) is { } error)
        {
            transaction.RollbackTo(before);
            return error;
        }

        return transaction.Cluster!;
    }

    private ClusterError? ApplyParts(WorkingTransaction transaction)
    {
        ClusterError? error = ClusterCommands.Update(transaction, Version, Spec, UnlockKey).Error;
        if (Routes is { } change)
        {
            error ??= RouteCommands.Configure(transaction, settings => change(transaction, settings)).Error;
        }

        foreach (Registry registry in Registries)
        {
            error ??= RegistryCommands.ReplaceSettings(transaction, registry);
        }

        return error;
    }
}
