using System.Threading.Channels;
using Cluster.Agent.Runtime;
using Google.Protobuf;
using PauseStep = Cluster.Api.V1.PauseStep;
using StepKind = Cluster.Api.V1.PauseStep.Types.Kind;

namespace Cluster.Agent.Volumes;

/// <summary>The node's side of a request with <c>shares_pause</c>: it meets the other nodes through the caller.</summary>
/// <param name="client">The caller.</param>
/// <param name="pauseTurn">
/// The node's containers pause for one request at a time. Without this turn, two requests could each pause one node
/// and wait for the other.
/// </param>
internal sealed class SharedPauseClient(IExecClient client, SemaphoreSlim pauseTurn) : ISharedPause
{
    private readonly Channel<StepKind> _answers = Channel.CreateBounded<StepKind>(1);

    /// <summary>Takes any input of the caller. A heartbeat is one byte.</summary>
    public void Receive(ExecInput input)
    {
        if (input is ExecInput.Typed { Data.Length: > 1 } answer)
        {
            _answers.Writer.TryWrite(PauseStep.Parser.ParseFrom(answer.Data.Span).Kind);
        }
    }

    /// <summary>Returns when this node may take a lock that it holds while it waits for the others.</summary>
    public Task WaitForTurnAsync(CancellationToken ct) => AskAsync(StepKind.InTurn, ct);

    public Task WaitForAllAsync(CancellationToken ct) => AskAsync(StepKind.Proceed, ct);

    public async Task<bool> RepeatsAsync(bool wantsToRepeat, CancellationToken ct) =>
        await AskAsync(wantsToRepeat ? StepKind.Repeat : StepKind.Proceed, ct) == StepKind.Repeat;

    public async Task RunAsync(Func<Task> prepare, Func<Task> pauseAsync, CancellationToken ct)
    {
        await prepare();
        await WaitForTurnAsync(ct);
        await pauseTurn.WaitAsync(ct);
        try
        {
            await WaitForAllAsync(ct);
            await pauseAsync();
        }
        finally
        {
            pauseTurn.Release();
        }
    }

    private async Task<StepKind> AskAsync(StepKind step, CancellationToken ct)
    {
        await client.WriteAsync(ContainerStream.Stderr, new PauseStep { Kind = step }.ToByteArray(), ct);
        return await _answers.Reader.ReadAsync(ct);
    }
}
