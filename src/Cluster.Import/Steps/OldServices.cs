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
    public Task StopAsync(SourceState state, CancellationToken ct) => StopAsync(state, needsAllNodes: true, ct);

    /// <summary>Finishes the stop of those Swarm services for which it has begun, so that their containers are kept.</summary>
    public async Task CompleteStopAsync(SourceState state, CancellationToken ct)
    {
        OldService[] begun =
        [
            .. record.SwarmServices.Where(service => OldService.IsStopped(state.FindSwarmService(service.Name))),
        ];
        if (record.StartedAt is null && begun.Length > 0)
        {
            string[] names = [.. begun.Select(static service => service.Name)];
            ImportRecord part = record with { Services = names, SwarmServices = begun, Containers = [] };
            await new OldServices(hosts, part, polling).StopAsync(state, needsAllNodes: false, ct);
        }
    }

    /// <summary>Says what runs or is about to, or returns null.</summary>
    public Task<string?> FindRunningAsync(CancellationToken ct) => FindRunningAsync(needsAllNodes: true, ct);

    /// <summary>Returns when all that ran before runs again.</summary>
    /// <param name="files">The images with the files of tasks, by the name of the service.</param>
    public async Task StartAsync(IReadOnlyDictionary<string, TaskImage> files, CancellationToken ct)
    {
        foreach (OldService service in record.SwarmServices)
        {
            // Swarm would start a second task on the volume of one that is still stopping.
            await polling.UntilAsync(() => FindStoppingTaskAsync(service, ct), ct);
            IEnumerable<string> nodeIds = hosts.Nodes.Select(static node => node.Id);
            await UpdateAsync(
                service,
                spec => service.Restore(spec, nodeIds, files.GetValueOrDefault(service.Name)),
                ct
            );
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

    /// <param name="needsAllNodes">Whether a task on a node that cannot be reached counts as running.</param>
    private async Task StopAsync(SourceState state, bool needsAllNodes, CancellationToken ct)
    {
        if (record.SwarmServices.Count > 0)
        {
            await TaskContainers.ExtendHistoryAsync(Main, ct);
        }

        foreach (OldService service in record.SwarmServices)
        {
            await UpdateAsync(service, service.Halt, ct);
        }

        await StopContainersAsync(ct);
        await polling.UntilAsync(() => FindRunningAsync(needsAllNodes, ct), ct);
        foreach (OldService service in record.SwarmServices)
        {
            foreach (SourceContainer task in state.ContainersOf(service.Name).Where(static one => one.IsTask))
            {
                await TaskContainers.KeepAsync(hosts.On(task.Node.Id), task, ct);
            }

            await UpdateAsync(service, service.Stop, ct);
        }
    }

    private async Task<string?> FindRunningAsync(bool needsAllNodes, CancellationToken ct)
    {
        foreach (
            JsonObject task in await Main.ListTasksAsync([.. record.SwarmServices.Select(static one => one.Name)], ct)
        )
        {
            if (task.TextAt("DesiredState") is "ready" or "running" && !OldService.IsPlacedNowhere(task))
            {
                return $"Swarm wants to run task {task.TextAt("ID")}";
            }

            string? failure = hosts.Nodes.FirstOrDefault(node => node.Id == task.TextAt("NodeID"))?.Failure;
            if (needsAllNodes && failure is not null && task.TextAt("Status.State") == "running")
            {
                return $"an old task may be running, and {failure}";
            }
        }

        string?[] running = await Task.WhenAll(hosts.Reachable.Select(node => FindRunningOnAsync(node, ct)));
        return running.OfType<string>().FirstOrDefault();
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
