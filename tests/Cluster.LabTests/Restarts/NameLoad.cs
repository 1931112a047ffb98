using Cluster.LabTests.Labs;
using Xunit;

namespace Cluster.LabTests.Restarts;

/// <summary>
/// Repeats DNS lookups until it is stopped. No query is sent twice, so one that is lost fails the load, as does a wrong
/// answer.
/// </summary>
internal sealed class NameLoad : IAsyncDisposable
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);

    private readonly Task _running;
    private volatile bool _isStopping;
    private int _rounds;

    /// <param name="lookups">Each returns addresses, and must keep returning the expected one.</param>
    public NameLoad(IReadOnlyList<(Func<Task<string[]>> Ask, string Expected)> lookups) => _running = RunAsync(lookups);

    /// <summary>Waits until every lookup has been answered several more times.</summary>
    public async Task IsAnsweredAsync(CancellationToken ct)
    {
        int target = Volatile.Read(ref _rounds) + 5;
        await Eventually.HoldsAsync(
            "the lookups are answered",
            Eventually.Patience,
            async _ =>
            {
                if (_running.IsCompleted)
                {
                    await _running;
                }

                return Volatile.Read(ref _rounds) >= target ? null : $"{_rounds} rounds";
            },
            ct
        );
    }

    public async ValueTask DisposeAsync()
    {
        _isStopping = true;
        await _running;
    }

    private async Task RunAsync(IReadOnlyList<(Func<Task<string[]>> Ask, string Expected)> lookups)
    {
        while (!_isStopping)
        {
            foreach ((Func<Task<string[]>> ask, string expected) in lookups)
            {
                Assert.Equal(expected, Assert.Single(await ask()));
            }

            Interlocked.Increment(ref _rounds);
            await Task.Delay(Pause, TimeProvider.System, CancellationToken.None);
        }
    }
}
