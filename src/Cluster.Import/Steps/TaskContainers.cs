using Cluster.Client.Ssh;
using Cluster.Import.Source;
using Cluster.Import.Translation;

namespace Cluster.Import.Steps;

/// <summary>
/// Takes the stopped containers of tasks away from Swarm, which would delete them with their files, logs and anonymous
/// volumes when their service is scaled down. Swarm removes a container by its name, so it leaves a renamed one alone.
/// Docker cannot rename one that runs on an overlay network, so until the rename only the task history keeps it.
/// </summary>
internal static class TaskContainers
{
    /// <summary>The task that has stopped, the one that waits in its place, and one that has failed before.</summary>
    public const int MinHistory = 3;

    public static bool HasShortHistory(DockerClient manager) =>
        (long?)manager.Info.At("Swarm.Cluster.Spec.Orchestration.TaskHistoryRetentionLimit") is >= 0 and < MinHistory;

    public static async Task ExtendHistoryAsync(DockerClient manager, CancellationToken ct)
    {
        if (HasShortHistory(manager))
        {
            string script = $"docker swarm update --task-history-limit {MinHistory}";
            await manager.Shell.RunAsync("extending the task history", script, Privilege.Root, ct);
        }
    }

    public static async Task KeepAsync(DockerClient docker, SourceContainer container, CancellationToken ct)
    {
        try
        {
            string name = SourceContainer.KeptPrefix + container.Name;
            await docker.PostAsync($"containers/{container.Id}/rename?name={name}", body: null, ct);
        }
        catch (CliException) when (!container.IsRunning)
        {
            // Swarm may just have removed an older task from its history.
            JsonObject? left = await docker.FindAsync($"containers/{container.Id}/json", ct);
            if (left is not null && left.TextAt("State.Status") != "removing")
            {
                throw;
            }
        }
    }
}
