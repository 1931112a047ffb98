using Cluster.Api.V1;
using Cluster.Client.Clones;
using Cluster.Model.Objects;

namespace Cluster.Backups.Drills;

/// <summary>
/// Creates and removes the clones of one drill. Their TTL is a lease that the drill renews, so the managers remove the
/// clone of a drill that was killed.
/// </summary>
internal sealed class DrillClones(DaemonConnection daemon, CliContext context, ServiceRecord job)
{
    private static readonly TimeSpan Lease = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan RenewalPeriod = TimeSpan.FromMinutes(2);

    /// <summary>It is short, because the names of the clone's services begin with it.</summary>
    private readonly string _prefix = $"drill-{job.Id.ToString()[^5..]}";

    public Task<PendingClone> CreateAsync(Model.Specs.StackSpec saved, CancellationToken ct)
    {
        CreateCloneRequest request = new()
        {
            Name = _prefix + daemon.NewName()[^3..],
            TtlTicks = Lease.Ticks,
            Saved = saved.ToProto(),
        };
        return PendingClone.CreateAsync(daemon, request, ct);
    }

    /// <summary>Renews the lease until the work has ended.</summary>
    public async Task KeepDuringAsync(Stack clone, Task work, CancellationToken ct)
    {
        while (true)
        {
            await work.WaitAsync(RenewalPeriod, context.Time, CancellationToken.None)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (work.IsCompleted)
            {
                await work;
                return;
            }

            // The lease outlasts several renewals that fail.
            await ((Task)daemon.SetCloneTtlAsync(clone, Lease, ct)).ConfigureAwait(
                ConfigureAwaitOptions.SuppressThrowing
            );
        }
    }

    /// <summary>Starts the removal even if the token is cancelled, and otherwise waits for it.</summary>
    public async Task RemoveAsync(Stack clone, CancellationToken ct)
    {
        await daemon.RemoveCloneAsync(clone, CancellationToken.None);
        await CloneRemoval.WaitAsync(context, daemon, clone, ct);
    }

    /// <summary>Removes what earlier runs have kept or left.</summary>
    public async Task RemoveAllAsync(CancellationToken ct)
    {
        ListStacksResponse listed = await daemon.CallAsync(() =>
            daemon.Control.ListStacksAsync(new(), daemon.Soon(ct))
        );
        foreach (Stack stack in listed.Stacks.Select(static row => row.Stack))
        {
            if (stack.CloneInfo is { FromBackup: true } && stack.Name.StartsWith(_prefix, StringComparison.Ordinal))
            {
                await RemoveAsync(stack, ct);
            }
        }
    }
}
