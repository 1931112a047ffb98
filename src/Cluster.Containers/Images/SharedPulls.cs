using Cluster.Agent.Runtime;
using Cluster.Model.Parsing;

namespace Cluster.Containers.Images;

/// <summary>
/// Shares one pull of an image among all callers, since a service's tasks arrive on a node together. The pull is
/// cancelled when no caller is waiting any more. Thread-safe.
/// </summary>
/// <param name="pullAsync">Performs the pull.</param>
internal sealed class SharedPulls(Func<ImageReference, PullMeter, CancellationToken, Task<string>> pullAsync)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, Pull> _pulls = new(StringComparer.Ordinal);

    /// <returns>The result of the pull.</returns>
    public async Task<string> JoinAsync(ImageReference image, Action<PullProgress> report, CancellationToken ct)
    {
        Pull? pull;
        while ((pull = Join(image, out Task ending)) is null) await ending.WaitAsync(ct);
        pull.Meter.Changed += report;
        try
        {
            return await pull.Work.WaitAsync(ct);
        }
        finally
        {
            pull.Meter.Changed -= report;
            await LeaveAsync(pull);
        }
    }

    /// <summary>Returns null if a cancelled pull of the image has not ended yet.</summary>
    private Pull? Join(ImageReference image, out Task ending)
    {
        lock (_lock)
        {
            if (!_pulls.TryGetValue(image.Canonical, out Pull? pull))
            {
                PullMeter meter = new();
                CancellationTokenSource givingUp = new();
                Task<string> work = Task.Run(() => pullAsync(image, meter, givingUp.Token), CancellationToken.None);
                pull = new Pull(meter, givingUp, work);
                _pulls.Add(image.Canonical, pull);
                pull.Ending = work.ContinueWith(
                    _ => Remove(image.Canonical), CancellationToken.None, TaskContinuationOptions.None, TaskScheduler.Default);
            }

            ending = pull.Ending;
            if (pull.IsGivenUp) return null;
            pull.Waiting++;
            return pull;
        }
    }

    private async Task LeaveAsync(Pull pull)
    {
        lock (_lock)
        {
            if (--pull.Waiting > 0 || pull.Work.IsCompleted) return;
            pull.IsGivenUp = true;
        }

        await pull.GivingUp.CancelAsync();
    }

    private void Remove(string name)
    {
        lock (_lock) _pulls.Remove(name);
    }

    private sealed record Pull(PullMeter Meter, CancellationTokenSource GivingUp, Task<string> Work)
    {
        public Task Ending { get; set; } = Task.CompletedTask;

        public int Waiting { get; set; }

        public bool IsGivenUp { get; set; }
    }
}
