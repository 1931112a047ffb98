using Cluster.Api.V1;
using Cluster.Client.Services;
using Cluster.Client.Stacks;

namespace Cluster.Cli.Stacks;

/// <summary>Waits until all services of a stack match their specs. Fails with the first service that cannot.</summary>
internal sealed class StackWaiter(DaemonConnection daemon, CliContext context, bool isQuiet)
{
    private readonly StackDisplay _display = new(context, isQuiet);

    /// <summary>Returns the advice to show if a service cannot converge, or null if none applies to the whole stack.</summary>
    public Func<Task<string?>>? Advise { get; init; }

    /// <summary>Does not wait for scheduled jobs.</summary>
    /// <param name="stack">The stack whose services are awaited.</param>
    /// <param name="names">The services that were deployed, or null for all. Others may remain from earlier
    /// deployments, in any state.</param>
    /// <param name="timeout">Null means no timeout.</param>
    /// <param name="ct">Cancels the wait.</param>
    public async Task WaitAsync(Stack stack, IReadOnlyCollection<string>? names, TimeSpan? timeout, CancellationToken ct)
    {
        string[] services =
        [
            .. (await daemon.ListStackServicesAsync(stack, ct)).Select(static row => row.Service)
                .Where(service => service is { Removing: false, Spec.Schedule: null, Job: null or { Run: > 0 } }
                    && names?.Contains(service.Spec.Name) != false)
                .Select(static service => service.Id),
        ];
        string goesOn = $"the operation: 'cluster stack ps {stack.Name}' shows the progress";
        await WaitTimeout.WaitAsync(context, timeout, goesOn, ending => WaitAsync(services, ending), ct);
    }

    private async Task WaitAsync(IEnumerable<string> serviceIds, CancellationToken ct)
    {
        using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(ct);
        List<Task> waits = [.. serviceIds.Select(id => new ServiceWaiter(daemon, context, _display.AddService()).WaitAsync(id, ending.Token))];
        while (waits.Count > 0)
        {
            Task first = await Task.WhenAny(waits);
            waits.Remove(first);
            if (first.IsCompletedSuccessfully) continue;
            await ending.CancelAsync();
            await Task.WhenAll(waits).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            try
            {
                await first;
            }
            catch (CliException e) when (Advise is not null)
            {
                if (await Advise() is not { } advice) throw;
                throw new CliException($"{e.Message}; {advice}", e.ExitCode);
            }
        }
    }
}
