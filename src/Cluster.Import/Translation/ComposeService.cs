using Cluster.DockerFormat.Reading;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Model.Validation;
using Cluster.Traefik;

namespace Cluster.Import.Translation;

/// <summary>Translates the containers of one Compose service to a service.</summary>
/// <param name="project">The containers of all services of the project.</param>
internal sealed class ComposeService(StackBuilder stack, JsonObject[] project, DockerObjects docker, Remarks remarks)
{
    private const string ImageLabel = "com.docker.stack.image";
    private const long DefaultCpuPeriodMicroseconds = 100_000;

    public ServiceSpec? Translate(string name, JsonObject[] containers)
    {
        // The running containers come first, so that their anonymous volumes get the slots in use.
        containers = [.. containers.OrderByDescending(static container => container.IsSet("State.Running"))];
        JsonObject first = containers[0];
        if (docker.Images.FirstOrDefault(one => one.TextAt("Id") == first.TextAt("Image")) is not { } image)
        {
            remarks.Refuse("Docker no longer has its image: recreate it with 'docker compose up -d --force-recreate'");
            return null;
        }

        StandaloneSpec spec = ComposeContainer.Read(first, image, remarks);
        RefuseUnsupported(spec);
        NoteMovedTag(spec.Container.Image, image);
        ComposeFile file = new(docker.ComposeProjects.GetValueOrDefault(stack.Name), first);
        foreach (string hook in file.Hooks)
        {
            remarks.Note($"its {hook} hook is left out: run the command in the entrypoint");
        }

        ComposeNetworking networking = new(containers, project, remarks);
        ServiceSpec service = new()
        {
            Name = name,
            Labels = Labels.Empty.With(StackRecord.Label, stack.Name).With(ImageLabel, spec.Container.Image),
            Replicas = CountReplicas(containers),
            Container = new ComposeMounts(name, containers, stack, docker, remarks).Apply(ContainerOf(spec), file),
            Resources = ResourcesOf(spec),
            Restart = RestartOf(spec),
            LogDriver = spec.LogDriver,
            Network = spec.Network,
            Networks = spec.Network == NetworkMode.Bridge ? networking.Attachments() : [],
            Ports = [.. spec.Ports.Select(networking.PortOf)],
            DependsOn = [.. DependenciesOf(first)],
        };
        return TraefikContainerPort.WithExposed(
            service,
            first.ObjectAt("Config.ExposedPorts").Select(static port => port.Key)
        );
    }

    private int CountReplicas(JsonObject[] containers)
    {
        JsonObject[] running = [.. containers.Where(static container => container.IsSet("State.Running"))];
        if (running.DistinctBy(static one => (one.Label(ComposeLabels.ConfigHash), one.ImageContent())).Count() > 1)
        {
            remarks.Refuse("its containers have different settings or images: run 'docker compose up -d' first");
        }

        if (running.Length == 0)
        {
            remarks.Note(
                "it is stopped, and gets 0 replicas so that it does not run again; deploying its Compose file runs it"
            );
        }
        else if (running.Length < containers.Length)
        {
            remarks.Note($"only its running containers become replicas: {running.Length} of {containers.Length}");
        }

        if (running.Any(static container => container.IsSet("State.Paused")))
        {
            remarks.Refuse("it is paused: unpause or stop it first");
        }

        return running.Length;
    }

    private void RefuseUnsupported(StandaloneSpec spec)
    {
        if (spec.NetworkOf.Length > 0)
        {
            remarks.Refuse(
                "tasks cannot share another container's network: remove network_mode, and put both on one network"
            );
        }

        if (spec.ProcessesOf.Length > 0)
        {
            remarks.Refuse("tasks cannot share another container's processes: remove pid, or use pid: host");
        }

        if (!spec.DeviceRules.IsEmpty)
        {
            remarks.Refuse("device_cgroup_rules is not supported: name the devices under devices");
        }
    }

    private void NoteMovedTag(string name, JsonObject image)
    {
        if (ImageReference.Parse(name) is not { IsOk: true, Value: { Digest: null } reference })
        {
            return;
        }

        ValueList<string> tags = image.TextsAt("RepoTags");
        if (!tags.Contains(reference.Familiar) && !tags.Contains(reference.Familiar + ":latest"))
        {
            remarks.Note($"on the host, {name} no longer names the image of its containers");
        }
    }

    private ContainerSpec ContainerOf(StandaloneSpec spec)
    {
        ContainerSpec container = spec.Container;
        ServiceDifferences.NoteUnsetVariables(container.Env, remarks);
        return container with
        {
            // Compose has no placeholders, so braces in a value are data.
            Env =
            [
                .. container.Env.Where(static variable => variable.Contains('=')).Select(TextRules.EscapePlaceholders),
            ],
            Labels = ComposeLabels.ForStack(container.Labels).With(StackRecord.Label, stack.Name),
            OpenStdin = spec.IsInteractive,
            Hostname = spec switch
            {
                { HasHostUts: true } => "{{.Node.Hostname}}",
                { DomainName.Length: > 0 } => $"{container.Hostname}.{spec.DomainName}",
                _ => container.Hostname,
            },
        };
    }

    private ResourceRequirements ResourcesOf(StandaloneSpec spec)
    {
        CgroupLimits cgroup = spec.Resources.Cgroup;
        ResourceRequirements resources = spec.Resources with { Cgroup = cgroup with { CpuPeriod = 0, CpuQuota = 0 } };
        long memory = resources.Limits.MemoryBytes;
        if (cgroup.CpuQuota > 0)
        {
            long period = cgroup.CpuPeriod > 0 ? cgroup.CpuPeriod : DefaultCpuPeriodMicroseconds;
            resources = resources with
            {
                Limits = new Resources(cgroup.CpuQuota * CpuCount.NanosPerCpu / period, memory),
            };
        }

        if (resources.Reservations.MemoryBytes > 0)
        {
            remarks.Note("it runs only on a node that has room for its memory reservation");
        }

        // By default, Docker allows as much swap as memory.
        bool hasOwnSwapLimit = memory > 0 && resources.SwapBytes != memory && resources.SwapBytes != 0;
        return hasOwnSwapLimit ? resources : resources with { SwapBytes = null };
    }

    private RestartPolicy RestartOf(StandaloneSpec spec)
    {
        switch (spec.Restart)
        {
            case LocalRestart.Never:
                remarks.Note(
                    "as in Compose, it is not restarted; a Compose file without 'restart' changes that to always"
                );
                return new RestartPolicy { Condition = RestartCondition.None };
            case LocalRestart.OnFailure:
                return new RestartPolicy { Condition = RestartCondition.OnFailure, MaxAttempts = spec.RestartAttempts };
            default:
                return new RestartPolicy();
        }
    }

    /// <summary>
    /// The label is a list of <c>SERVICE[:CONDITION[:RESTART]]</c>, depending on the version of Compose.
    /// </summary>
    private IEnumerable<ServiceDependency> DependenciesOf(JsonObject container)
    {
        if (container.MapAt("Config.Labels").Get(ComposeLabels.DependsOn) is not { } label)
        {
            stack.Remarks.Note("Compose v1 does not record depends_on, so all services start at once");
            yield break;
        }

        foreach (string entry in label.Split(',', StringSplitOptions.RemoveEmptyEntries))
        {
            string[] parts = entry.Split(':');
            DependencyCondition condition = parts is [_, { Length: > 0 } text, ..]
                ? PolicyNames.ParseDependency(text).OrRefuse("depends_on")
                : DependencyCondition.Started;
            if (parts is [_, _, "true"])
            {
                remarks.Note($"it is not restarted when {parts[0]} is updated");
            }

            yield return new ServiceDependency($"{stack.Name}_{parts[0]}", condition);
        }
    }
}
