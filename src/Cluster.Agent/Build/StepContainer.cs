using Cluster.Agent.Runtime;
using Cluster.Agent.Standalone;

namespace Cluster.Agent.Build;

/// <summary>
/// The container of one build step. A label marks it, so that it is removed after a restart of the daemon.
/// </summary>
/// <param name="controller">The container's controller.</param>
/// <param name="running">Cancelled when the controllers stop.</param>
internal sealed class StepContainer(ContainerController controller, CancellationToken running) : IStepContainer
{
    private const string Label = "cluster.build-step";

    public TaskId Id => controller.Container.Id;

    public static StandaloneSpec Mark(StandaloneSpec spec) =>
        spec with { Container = spec.Container with { Labels = spec.Container.Labels.With(Label, "true") } };

    public static bool Is(StandaloneSpec spec) => spec.Container.Labels.Get(Label) is not null;

    public bool WasOutOfMemory { get; private set; }

    public async Task<int> RunAsync(Func<ContainerStream, ReadOnlyMemory<byte>, Task> printAsync, CancellationToken ct)
    {
        using AttachedClients.Attachment attachment = controller.People.Attach();
        controller.Change(static container => container.Start());
        await foreach (AttachedClients.Printed printed in attachment.ReadAsync(ct)) await printAsync(printed.Stream, printed.Data);
        StandaloneContainer ended = await controller.UntilAsync(static container => !container.IsAlive, ct);
        if (ended.Status.Error.Length > 0)
        {
            throw new RuntimeException(ended.Status.Error, IsTemporary: false);
        }

        WasOutOfMemory = ended.Status.WasOutOfMemory;
        return ended.Status.ExitCode;
    }

    public async ValueTask DisposeAsync()
    {
        controller.Change(static container => container.Remove(withVolumes: true));
        try
        {
            await controller.UntilAsync(static _ => false, running);
        }
        catch (OperationCanceledException)
        {
            // The daemon is stopping; the container is removed at its next start.
        }
    }
}
