using Cluster.Agent.Build;
using Cluster.Agent.Runtime;

namespace Cluster.Agent.Standalone;

/// <summary>
/// Creates the containers for build steps. To users and to the machine they are ordinary containers, except in how they
/// are removed.
/// </summary>
public sealed partial class StandaloneContainers : IStepRunner
{
    async Task<IStepContainer> IStepRunner.CreateAsync(StandaloneSpec container, string imageDigest, CancellationToken ct)
    {
        CancellationToken running = await WhenRunningAsync(ct);
        return new StepContainer(Add(new TaskId(_options.Ids.Next()), StepContainer.Mark(container), imageDigest, running).OrReject(), running);
    }
}
