using Cluster.Client.Ssh;
using Cluster.Import.Source;
using Cluster.Import.Translation;

namespace Cluster.Import.Progress;

/// <summary>
/// A config of the Swarm that names the manager with the journal. An import through another manager would bypass the
/// lock, and take stopped services for the originals.
/// </summary>
internal static class JournalMarker
{
    public const string Name = "cluster-import";

    /// <summary>Returns whether the marker exists.</summary>
    /// <exception cref="CliException">It names another manager.</exception>
    public static async Task<bool> CheckAsync(DockerClient docker, CancellationToken ct)
    {
        JsonObject? marker = docker.IsManager ? await docker.FindAsync($"configs/{Name}", ct) : null;
        if (marker is not null && marker.TextAt("Spec.Labels.node") != docker.SwarmNodeId)
        {
            throw new CliException(
                $"the progress of this Swarm's import is on {marker.TextAt("Spec.Labels.host")}: use that manager, "
                    + $"or if it is lost, run 'docker config rm {Name}'"
            );
        }

        return marker is not null;
    }

    public static async Task CreateAsync(DockerClient docker, CancellationToken ct)
    {
        if (!docker.IsManager || await CheckAsync(docker, ct))
        {
            return;
        }

        JsonObject marker = new()
        {
            ["Name"] = Name,
            ["Labels"] = new JsonObject { ["node"] = docker.SwarmNodeId, ["host"] = docker.Shell.Name },
            ["Data"] = Convert.ToBase64String("Its labels name the manager with the progress of 'cluster import'.\n"u8),
        };
        await docker.PostAsync("configs/create", marker, ct);
    }

    public static async Task RemoveAsync(DockerClient docker, CancellationToken ct)
    {
        if (await CheckAsync(docker, ct))
        {
            await docker.Shell.RunAsync($"removing the config {Name}", $"docker config rm {Name}", Privilege.Root, ct);
        }
    }
}
