using Cluster.Client.Ssh;
using Cluster.Import.Progress;
using Cluster.Import.Source;
using Cluster.Import.Translation;

namespace Cluster.Import.Steps;

/// <summary>
/// Stops the services of an import at the source, and starts them again. Both can be repeated. It goes by names, because
/// somebody may have deployed them again.
/// </summary>
internal sealed class OldServices(SourceHosts hosts, ImportRecord record, Polling polling)
{
    private const int MaxUpdateAttempts = 5;

    private DockerClient Main => hosts.Main;

    /// <summary>Returns when their containers have exited on all nodes.</summary>
    public async Task StopAsync(SourceState state, CancellationToken ct)
    {
        await KeepAnonymousVolumesAsync(state, ct);
        foreach (OldService service in record.SwarmServices)
        {
            await UpdateAsync(service, service.Stop, ct);
        }

        await StopContainersAsync(ct);
        await polling.UntilAsync(() => FindRunningAsync(ct), ct);
    }

    /// <summary>Says what runs or is about to, or returns null.</summary>
    public async Task<string?> FindRunningAsync(CancellationToken ct)
    {
        foreach (
            JsonObject task in await Main.ListTasksAsync([.. record.SwarmServices.Select(static one => one.Name)], ct)
        )
        {
            if (task.TextAt("DesiredState") is "ready" or "running")
            {
                return $"Swarm wants to run task {task.TextAt("ID")}";
            }

            string? failure = hosts.Nodes.FirstOrDefault(node => node.Id == task.TextAt("NodeID"))?.Failure;
            if (failure is not null && task.TextAt("Status.State") == "running")
            {
                return $"an old task may be running, and {failure}";
            }
        }

        string?[] running = await Task.WhenAll(hosts.Reachable.Select(node => FindRunningOnAsync(node, ct)));
        return running.OfType<string>().FirstOrDefault();
    }

    /// <summary>Returns when all that ran before runs again.</summary>
    public async Task StartAsync(CancellationToken ct)
    {
        foreach (OldService service in record.SwarmServices)
        {
            // Swarm would start a second task on the volume of one that is still stopping.
            await polling.UntilAsync(() => FindStoppingTaskAsync(service, ct), ct);
            await UpdateAsync(service, spec => service.Restore(spec, hosts.Nodes.Select(static node => node.Id)), ct);
        }

        if (record.StartedAt is null)
        {
            // An interrupted stop continues in dockerd, and would end a container that seems to be running.
            await StopContainersAsync(ct);
        }

        foreach (OldContainer container in record.Containers)
        {
            JsonObject update = new() { ["RestartPolicy"] = container.RestartPolicy.DeepClone() };
            await Main.PostAsync($"containers/{container.Name}/update", update, ct);
            if (container.WasRunning)
            {
                await Main.PostAsync($"containers/{container.Name}/start", body: null, ct);
            }
        }

        await polling.UntilAsync(() => FindUnhealthyContainerAsync(ct), ct);
        foreach (OldService service in record.SwarmServices)
        {
            await polling.UntilAsync(() => FindMissingTasksAsync(service, ct), ct);
            await UpdateAsync(service, OldService.Unpin, ct);
        }
    }

    private async Task StopContainersAsync(CancellationToken ct)
    {
        if (record.Containers.Count > 0)
        {
            // With 'restart: always', a stopped container would start again after a reboot.
            string ids = string.Join(
                ' ',
                record.Containers.Select(static container => ShellText.Quote(container.Name))
            );
            await Main.Shell.RunAsync(
                "stopping containers",
                $"docker update --restart no {ids} && docker stop {ids}",
                Privilege.Root,
                ct
            );
        }
    }

    private async Task<string?> FindStoppingTaskAsync(OldService service, CancellationToken ct)
    {
        bool isStopping = (await Main.ListTasksAsync([service.Name], ct))
            .Where(task => hosts.Reachable.Any(node => node.Id == task.TextAt("NodeID")))
            .Any(static task =>
                task.TextAt("DesiredState") != "running" && task.TextAt("Status.State") is "starting" or "running"
            );
        return isStopping ? $"an old task of {service.Name} is still stopping" : null;
    }

    /// <summary>Swarm deletes a task's anonymous volumes with its container, unless another container has them.</summary>
    private async Task KeepAnonymousVolumesAsync(SourceState state, CancellationToken ct)
    {
        IEnumerable<SourceContainer> owners = record
            .SwarmServices.SelectMany(service => state.ContainersOf(service.Name))
            .Where(container =>
                OldService.AnonymousVolumesOf(state.FindSwarmService(container.Service!), container).Any()
            );
        foreach (SourceContainer owner in owners)
        {
            DockerClient docker = hosts.On(owner.Node.Id);
            string name = $"cluster-import-{owner.Name}";

            // By name: Docker does not count a volume as used by a container that only has it through VolumesFrom.
            IEnumerable<string> mounts = owner.VolumeMounts.Select(static mount =>
                $"{mount.Volume}:{mount.Target}:nocopy"
            );
            JsonObject keeper = new()
            {
                ["Image"] = owner.Json.TextAt("Image"),
                ["Entrypoint"] = JsonText.Of(["/never-started"]),
                ["Labels"] = new JsonObject { [SourceContainer.KeeperLabel] = owner.Service },
                ["HostConfig"] = new JsonObject { ["Binds"] = JsonText.Of(mounts), ["NetworkMode"] = "none" },
            };
            if (await docker.FindAsync($"containers/{name}/json", ct) is null)
            {
                await docker.PostAsync($"containers/create?name={name}", keeper, ct);
            }
        }
    }

    private async Task<string?> FindRunningOnAsync(SourceNode node, CancellationToken ct)
    {
        foreach (JsonObject row in await hosts.On(node.Id).ListAsync("containers/json", ct))
        {
            bool isTask = record.Services.Contains(row.MapAt("Labels").Get(SwarmService.ContainerLabel));
            string[] names = [.. row.TextsAt("Names").Select(static name => name.TrimStart('/'))];
            bool isOfProject = node.Id == hosts.MainId && record.Containers.Any(old => names.Contains(old.Name));
            if (isTask || isOfProject)
            {
                return $"the old container {names.FirstOrDefault()} is running on {node.Name}";
            }
        }

        return null;
    }

    private async Task<string?> FindUnhealthyContainerAsync(CancellationToken ct)
    {
        string? problem = null;
        foreach (OldContainer container in record.Containers.Where(static container => container.WasHealthy))
        {
            JsonObject? now = await Main.FindAsync($"containers/{container.Name}/json", ct);
            if (now.TextAt("State.Status") == "exited")
            {
                // It has given up on a dependency that was not ready.
                await Main.PostAsync($"containers/{container.Name}/start", body: null, ct);
            }

            if (!OldContainer.IsHealthy(now))
            {
                problem = $"an old container is not healthy: see 'docker logs {container.Name}'";
            }
        }

        return problem;
    }

    private async Task<string?> FindMissingTasksAsync(OldService service, CancellationToken ct)
    {
        int running = (await Main.ListTasksAsync([service.Name], ct)).Count(static task =>
            task.TextAt("DesiredState") == "running" && task.TextAt("Status.State") == "running"
        );
        return running >= service.Running
            ? null
            : $"{running} of {service.Running} old tasks are running: see 'docker service ps {service.Name}'";
    }

    private async Task UpdateAsync(OldService service, Action<JsonObject> edit, CancellationToken ct)
    {
        for (int attempt = 1; ; attempt++)
        {
            JsonObject current = await Main.FindAsync($"services/{service.Name}", ct)
                ?? throw new CliException($"the old service {service.Name} has been removed");
            JsonObject spec = current["Spec"]!.DeepClone().AsObject();
            edit(spec);
            if (JsonNode.DeepEquals(spec, current["Spec"]))
            {
                return;
            }

            try
            {
                await Main.PostAsync(
                    $"services/{current.TextAt("ID")}/update?version={current.TextAt("Version.Index")}",
                    spec,
                    ct
                );
                return;
            }
            catch (CliException) when (attempt < MaxUpdateAttempts)
            {
                // Swarm's own loops change the version too.
            }
        }
    }
}
