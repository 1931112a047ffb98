using System.Text.Json;
using Cluster.Containers.Containerd;
using Cluster.Containers.Wire.Containers;
using Cluster.Volumes.Snapshots;
using Grpc.Core;

namespace Cluster.Volumes.Places;

/// <summary>Finds the users of volumes and host paths in containerd, with one listing for any number of places.</summary>
internal sealed class ContainerPlaceUsers(EngineParts parts) : IPlaceUsers
{
    public async Task<IReadOnlyList<IReadOnlyList<string>>> FindAsync(
        IReadOnlyList<string> places,
        CancellationToken ct
    )
    {
        IReadOnlyList<Container> containers = await ListAsync(ct);
        List<Bind> binds = places.Any(Path.IsPathRooted) ? await BlockingWork.RunAsync(() => BindsOf(containers)) : [];
        return [.. places.Select(place => FreezersOf(UsersOf(place)))];

        IEnumerable<string> UsersOf(string place) =>
            Path.IsPathRooted(place)
                ? WritersOf(place, binds)
                : NamedVolumes.UsersOf(parts.Volumes.PathOf(place), containers, []);
    }

    public async Task<bool> IsMountedAsync(string path, CancellationToken ct)
    {
        IReadOnlyList<Container> containers = await ListAsync(ct);
        List<Bind> binds = await BlockingWork.RunAsync(() => BindsOf(containers));
        return FreezersOf(
                binds.Where(bind => HostPath.Contains(path, bind.Source)).Select(static bind => bind.Container)
            ).Length > 0;
    }

    /// <summary>Returns the containers with a writable bind mount of the path, or of one above or below it.</summary>
    internal static IEnumerable<string> WritersOf(string path, IEnumerable<Bind> binds) =>
        binds
            .Where(bind => bind.IsWritable && HostPath.Overlap(path, bind.Source))
            .Select(static bind => bind.Container);

    /// <summary>Reads the bind mounts from the OCI specs. Resolving their links blocks on the disk.</summary>
    internal static List<Bind> BindsOf(IEnumerable<Container> containers)
    {
        List<Bind> binds = [];
        foreach (Container container in containers.Where(static container => container.Spec is not null))
        {
            using JsonDocument spec = JsonDocument.Parse(container.Spec.Value.Memory);
            foreach (JsonElement mount in ItemsOf(spec.RootElement, "mounts"))
            {
                string?[] options = [.. ItemsOf(mount, "options").Select(static option => option.GetString())];
                bool isBind = options.Contains("rbind") || options.Contains("bind");
                if (isBind && mount.GetProperty("source").GetString() is { } source)
                {
                    binds.Add(new Bind(container.Id, Resolve(source), IsWritable: !options.Contains("ro")));
                }
            }
        }

        return binds;
    }

    private static JsonElement[] ItemsOf(JsonElement parent, string name) =>
        parent.TryGetProperty(name, out JsonElement list) && list.ValueKind == JsonValueKind.Array
            ? [.. list.EnumerateArray()]
            : [];

    /// <summary>A broken mount of one container must not fail the snapshots of others.</summary>
    private static string Resolve(string source)
    {
        try
        {
            return HostPath.Find(source)?.Path ?? source;
        }
        catch (IOException)
        {
            return source;
        }
    }

    private string[] FreezersOf(IEnumerable<string> containers) =>
        [.. containers.Distinct().Select(parts.Cgroups.FreezerOf).OfType<string>()];

    private async Task<IReadOnlyList<Container>> ListAsync(CancellationToken ct)
    {
        try
        {
            return await parts.Client.ListContainersAsync(ct);
        }
        catch (RpcException e)
        {
            ct.ThrowIfCancellationRequested();
            throw ContainerdFailure.Of("list the users of volumes", e);
        }
    }

    internal sealed record Bind(string Container, string Source, bool IsWritable);
}
