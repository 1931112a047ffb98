using Cluster.LabTests.Labs;
using Cluster.LabTests.Outages.Site;
using Cluster.LabTests.Soak.Observers;
using Cluster.LabTests.Soak.Planning;
using Cluster.LabTests.Soak.Recording;

namespace Cluster.LabTests.Soak.Actions;

/// <summary>
/// Runs the operations of one round, with its fault at the planned moment, and records their outcomes.
/// </summary>
internal sealed class Stage(Round round, Terminal terminal, FaultyLab faults, StatusWatcher status, Timeline timeline)
{
    /// <summary>After a fault, tasks may still be restarting. Only the last attempt must succeed.</summary>
    private const int AttemptsAfterFault = 3;

    private const int MessageLines = 6;

    public Round Round => round;

    /// <summary>Whether the round's fault has begun.</summary>
    public bool WasFaulted { get; private set; }

    public Task WaitForNodesAsync() => status.WaitForNodesAsync();

    /// <summary>
    /// Runs the action's main operation, which the round's fault overlaps. Returns whether it succeeded.
    /// </summary>
    public async Task<bool> TryUnderFaultAsync(Operation operation)
    {
        if (round.Fault is null || round.Timing == FaultTiming.AfterAction)
            return await RecordAsync(operation, await StartAsync(operation), isDisturbed: false);

        Task<CommandResult>? command = null;
        if (round.Timing == FaultTiming.DuringCommand)
        {
            command = StartAsync(operation);
            await Task.WhenAny(command, faults.WaitAsync(round.HeadStartSeconds));
        }

        await InjectAsync(round.Fault);
        command ??= StartAsync(operation);
        await HoldAndRepairAsync();
        return await RecordAsync(operation, await command, isDisturbed: true);
    }

    /// <summary>
    /// Like <see cref="TryUnderFaultAsync"/>, and repeats the operation if the fault has made it fail.
    /// </summary>
    public async Task CompleteUnderFaultAsync(Operation operation)
    {
        if (!await TryUnderFaultAsync(operation) && WasFaulted)
            await CompleteAsync(operation);
    }

    /// <summary>Runs an operation while no fault is active.</summary>
    public async Task CompleteAsync(Operation operation)
    {
        int attempts = WasFaulted ? AttemptsAfterFault : 1;
        for (int attempt = 1; attempt <= attempts; attempt++)
        {
            if (await RecordAsync(operation, await StartAsync(operation), isDisturbed: attempt < attempts))
                return;
        }
    }

    /// <summary>Runs the round's fault if no operation has.</summary>
    public async Task FinishAsync()
    {
        if (round.Fault is null || WasFaulted)
            return;

        await InjectAsync(round.Fault);
        await HoldAndRepairAsync();
    }

    private async Task<CommandResult> StartAsync(Operation operation)
    {
        timeline.Add(new Note($"$ cluster {operation.Line}"));
        CommandResult result = await terminal.RunAsync(round.Manager, operation.Line, operation.Input);
        timeline.Add(new Note($"exit code {result.ExitCode}{(result.ExitCode == 0 ? "" : $"\n{MessageOf(result)}")}"));
        return result;
    }

    private async Task InjectAsync(Fault fault)
    {
        WasFaulted = true;
        timeline.Add(new Disruption($"fault {fault.Name}", Stack: null));
        faults.StartClock();
        await fault.Inject(faults);
    }

    private async Task HoldAndRepairAsync()
    {
        int elapsedSeconds = (int)TimeProvider.System.GetElapsedTime(faults.Began).TotalSeconds;
        await faults.WaitAsync(Math.Max(0, round.HoldSeconds - elapsedSeconds));
        await faults.RepairAsync();
        faults.Avoid();
        timeline.Add(new Note("the fault is repaired"));
        await status.WaitForNodesAsync();
    }

    private async Task<bool> RecordAsync(Operation operation, CommandResult result, bool isDisturbed)
    {
        string? contradiction = null;
        if (result.ExitCode == 0)
            contradiction = await operation.FindMissingEffect();
        else if (!isDisturbed)
            contradiction = await operation.FindSignOfSuccess();

        Expectation expectation = isDisturbed ? Expectation.Either : Expectation.Success;
        if (operation.MustFail)
            expectation = Expectation.Failure;
        timeline.Add(
            new CommandOutcome(result.Command, expectation, result.ExitCode, MessageOf(result), contradiction)
        );
        return result.ExitCode == 0;
    }

    private static string MessageOf(CommandResult result) =>
        string.Join('\n', result.Errors.Split('\n').TakeLast(MessageLines));
}
