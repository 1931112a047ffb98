using Cluster.LabTests.Labs;
using Cluster.LabTests.Soak.Recording;

namespace Cluster.LabTests.Soak.Observers;

/// <summary>Records <c>cluster status</c>, from the first manager that responds.</summary>
internal sealed class StatusWatcher(Lab lab, Terminal terminal, Timeline timeline, CancellationToken ct)
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(4);

    private volatile TaskCompletionSource<StatusSample> _next = NewSource();

    public async Task RunAsync(CancellationToken stop)
    {
        while (true)
        {
            TaskCompletionSource<StatusSample> waiting = _next;
            _next = NewSource();
            waiting.SetResult(await SampleAsync());
            await Task.Delay(Pause, TimeProvider.System, stop);
        }
    }

    /// <summary>Returns the first sample that begins after this call.</summary>
    public Task<StatusSample> NextAsync() => _next.Task.WaitAsync(ct);

    public Task WaitForNodesAsync() =>
        Eventually.HoldsAsync(
            "all nodes are back after the repair",
            Eventually.Patience,
            async _ =>
            {
                StatusSample sample = await NextAsync();
                return sample.HasAllNodes && !sample.HasUnknowns ? null : string.Join('\n', sample.Problems);
            },
            ct
        );

    private static TaskCompletionSource<StatusSample> NewSource() =>
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    private async Task<StatusSample> SampleAsync()
    {
        StatusSample? sample = null;
        foreach (string manager in lab.Managers)
        {
            sample = StatusSample.Parse(await terminal.RunAsync(manager, "status --format json"));
            if (sample.Verdict != StatusSample.NoResponse)
                break;
        }

        timeline.Add(sample!);
        return sample!;
    }
}
