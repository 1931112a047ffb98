using Cluster.Control.Api;
using Cluster.Control.Dispatcher.Assignments;
using Cluster.Control.Volumes;
using Cluster.Model.Validation;

namespace Cluster.Control.OneOffs;

/// <summary>
/// Creates the one-off task of <c>cluster service run</c>. It is the only task of a job of its own, so the service's
/// replicas, traffic, history and stack know nothing of it. <see cref="OneOffLoop"/> removes the job.
/// </summary>
public static class OneOffCommands
{
    public static readonly RequestKind<ServiceRecord> CreateRequest = ServiceCommands.CreateRequest with
    {
        Operation = "service.run",
    };

    private const int SuffixLength = 8;

    public static Result<ServiceRecord> Create(WorkingTransaction transaction, OneOffRequest request, IIdSource ids)
    {
        if (transaction.Cluster is not { FeatureLevel: >= FeatureLevels.Third })
        {
            return FeatureLevels.TooLow("one-off tasks cannot run");
        }

        Result<ServiceRecord> found = Lookup.Service(transaction, request.Service);
        if (!found.IsOk)
        {
            return found;
        }

        ServiceRecord service = found.Value;
        if (Check(service, request) is { } error)
        {
            return error;
        }

        // A migration holds back one-off tasks like all others, unless the user names the image.
        if (service.Gate is { } gate && request.Image is null)
        {
            if (gate.Previous.IsNone || service.PreviousSpec is not { } running)
            {
                string name = service.Spec.Name;
                return ClusterError.FailedPrecondition(
                    $"service {name} waits for its dependencies, and has no earlier version: "
                        + $"'cluster explain {name}' shows why, and --image runs an image anyway"
                );
            }

            service = service with { Spec = running };
        }

        int slot = SlotOf(transaction, service);
        ServiceId id = new(ids.Next());
        Result<ServiceSpec> accepted = ServiceChecks.CheckAndBind(transaction, JobOf(service, slot, request, id));
        if (!accepted.IsOk)
        {
            return accepted.Error!;
        }

        ServiceSpec job = accepted.Value;
        if (FindSecondWriter(transaction, service, job) is { } conflict)
        {
            return conflict;
        }

        Labels labels = ServiceLabelReferences.Of(transaction, service.Spec.Labels, job.Container, withSecrets: true);
        OneOffOrigin origin = new(service.Id, service.Spec.Name, slot, labels);
        job = job with { Container = job.Container with { OneOff = origin } };
        return ServiceCommands.Add(transaction, job, () => id);
    }

    private static ClusterError? Check(ServiceRecord service, OneOffRequest request)
    {
        if (service.Removing)
        {
            return ClusterError.FailedPrecondition($"service {service.Spec.Name} is being removed");
        }

        if (service.Spec.Container.OneOff is { } origin)
        {
            return ClusterError.Invalid($"{service.Spec.Name} is a one-off task: name its service, {origin.Service}");
        }

        return request is { Entrypoint.IsEmpty: true, Args.IsEmpty: true }
            ? ClusterError.Invalid("an empty entrypoint needs a command")
            : null;
    }

    /// <summary>A client such as <c>pg_dump</c> may share the files, but a second database server corrupts them.</summary>
    private static ClusterError? FindSecondWriter(StoreView view, ServiceRecord service, ServiceSpec job)
    {
        ContainerSpec own = service.Spec.Container;
        bool runsOwnCommand = job.Container.Command == own.Command && job.Container.Args == own.Args;
        Mount? exclusive = job.Container.Mounts.FirstOrDefault(static mount => mount.Data == DataUse.Exclusive);
        if (!runsOwnCommand || exclusive is null)
        {
            return null;
        }

        // A task that waits for a restart may start at any time.
        if (!view.TasksOfService(service.Id).Any(static task => task.IsLive()))
        {
            return null;
        }

        return ClusterError.FailedPrecondition(
            $"the data of service {service.Spec.Name} at {exclusive.Target} is exclusive, and the service's own command "
                + "would write to it beside the running task: give another command, or stop the service first"
        );
    }

    /// <summary>Returns the slot whose volumes the task gets. Scaling down may have removed the first one.</summary>
    private static int SlotOf(StoreView view, ServiceRecord service)
    {
        if (service.Spec.Mode.IsGlobal())
        {
            return 0;
        }

        IEnumerable<int> running = view.TasksOfService(service.Id)
            .Where(static task => task.IsCurrent())
            .Select(static task => task.Slot);
        IEnumerable<int> claimed = view.VolumeClaimsOfService(service.Spec.Name)
            .Where(static claim => !claim.NodeId.IsNone)
            .Select(static claim => claim.Key.Slot);
        return running.Order().Concat(claimed.Order()).FirstOrDefault(defaultValue: 1);
    }

    /// <summary>Lists what the job inherits. It has no labels, ports, routes, aliases, schedule or dependencies.</summary>
    private static ServiceSpec JobOf(ServiceRecord service, int slot, OneOffRequest request, ServiceId id)
    {
        ServiceSpec spec = service.Spec;
        return new ServiceSpec
        {
            Name = NameOf(spec.Name, id),
            Mode = ServiceMode.ReplicatedJob,
            Container = ContainerOf(service, slot, request),

            // A reservation could keep the task from the node with the data, where the service has its own.
            Resources = spec.Resources with
            {
                Reservations = default,
            },
            Restart = new RestartPolicy { Condition = RestartCondition.None },
            Placement = new Placement
            {
                Constraints = [.. spec.Placement.Constraints, .. request.Constraints],
                Platforms = request.Image?.Platforms ?? spec.Placement.Platforms,
            },
            Network = spec.Network,
            Networks = [.. spec.Networks.Select(static network => network with { Aliases = [], Address = default })],
            EndpointMode = EndpointMode.Dnsrr,

            // The output is for the client alone: it may be a database dump.
            LogDriver = new LogDriver(LogDriver.None, Labels.Empty),
        };
    }

    private static string NameOf(string service, ServiceId id)
    {
        string suffix = $"-run-{id.ToString()[^SuffixLength..]}";
        return service[..Math.Min(service.Length, SpecLimits.MaxName - suffix.Length)] + suffix;
    }

    private static ContainerSpec ContainerOf(ServiceRecord service, int slot, OneOffRequest request)
    {
        ContainerSpec container = WithCommand(service.Spec.Container, request);
        HashSet<string> replaced = new(request.Env.Select(VariableName), StringComparer.Ordinal);
        return container with
        {
            Image = request.Image?.Reference ?? container.Image,
            Env =
            [
                .. container.Env.Where(entry => !replaced.Contains(VariableName(entry))),
                .. request.Env.Select(Literal),
            ],
            Secrets = [.. container.Secrets.Where(one => !one.IsVariable || !replaced.Contains(one.Variable))],
            User = request.User.Length > 0 ? request.User : container.User,
            WorkingDirectory =
                request.WorkingDirectory.Length > 0 ? request.WorkingDirectory : container.WorkingDirectory,
            Mounts = [.. MountsOf(service, slot, request)],
            Tty = request.HasTerminal,
            OpenStdin = true,
            Init = request.OmitsInit ? false : container.Init,
            HealthCheck = new HealthCheck { Test = ["NONE"] },
            Readiness = null,
            PrimaryCheck = null,
            DrainPeriod = TimeSpan.Zero,

            // DNS resolves a host name, and labels can make a container a CSI driver or the target of a route.
            Hostname = null,
            Labels = Labels.Empty,
        };
    }

    /// <summary>As in Docker, another entrypoint does not get the arguments that were meant for the former one.</summary>
    private static ContainerSpec WithCommand(ContainerSpec container, OneOffRequest request) =>
        request.Entrypoint switch
        {
            { IsEmpty: true } => container.WithProgram(ContainerProgram.NoEntrypoint, request.Args),
            { } entrypoint => container.WithProgram(entrypoint, request.Args),
            null when request.Args.IsEmpty => container,
            null => container.WithProgram(container.GivenEntrypoint(), request.Args),
        };

    /// <summary>Fills in the volume names, which the scheduler would otherwise derive from the job's name and slot.</summary>
    private static IEnumerable<Mount> MountsOf(ServiceRecord service, int slot, OneOffRequest request)
    {
        foreach (Mount mount in service.Spec.Container.Mounts)
        {
            bool isNamedVolume = mount is { Type: MountType.Volume or MountType.Cluster, Source.Length: > 0 };
            if (!isNamedVolume)
            {
                yield return mount;
            }
            else if (!request.OmitsVolumes)
            {
                yield return mount with
                {
                    Source = ServiceVolumes.NameOf(mount, service, slot) ?? mount.Source,
                };
            }
        }
    }

    private static string VariableName(string entry) => entry.Split('=', 2)[0];

    /// <summary>A value from the command line is data, even if it looks like a placeholder.</summary>
    private static string Literal(string entry) => TextRules.EscapePlaceholders(entry);
}
