using Cluster.Agent.Runtime;

namespace Cluster.Agent.Local;

/// <summary>One step of a build. A label says what it is, so that it goes when the daemon that built has ended.</summary>
/// <param name="keeper">Of the container.</param>
/// <param name="running">As long as containers are looked after.</param>
internal sealed class StepContainer(ContainerKeeper keeper, CancellationToken running) : IStepContainer
{
    private const string Label = "cluster.build-step";

    public TaskId Id => keeper.Container.Id;

    public static LocalContainerSpec Mark(LocalContainerSpec spec) =>
        spec with { Container = spec.Container with { Labels = spec.Container.Labels.With(Label, "true") } };

    public static bool Is(LocalContainerSpec spec) => spec.Container.Labels.Get(Label) is not null;

    public async Task<int> RunAsync(Func<ReadOnlyMemory<byte>, Task> printAsync, CancellationToken ct)
    {
        using AttachedPeople.Attachment attachment = keeper.People.Attach();
        keeper.Change(static container => container.Start());
        await foreach (AttachedPeople.Printed printed in attachment.ReadAsync(ct)) await printAsync(printed.Data);
        LocalContainer ended = await keeper.UntilAsync(static container => !container.IsAlive, ct);
        return ended.Status.Error.Length == 0 ? ended.Status.ExitCode : throw new RuntimeException(ended.Status.Error, IsTemporary: false);
    }

    public async ValueTask DisposeAsync()
    {
        keeper.Change(static container => container.Remove());
        try
        {
            await keeper.UntilAsync(static _ => false, running);
        }
        catch (OperationCanceledException)
        {
            // The daemon ends: its successor removes it.
        }
    }
}
