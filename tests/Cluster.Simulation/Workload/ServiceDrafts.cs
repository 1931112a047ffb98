using Cluster.Model.Objects;
using Cluster.Model.Parsing;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Simulation.World;
using Cluster.Testing.Agent;

namespace Cluster.Simulation.Workload;

/// <summary>Random services, and random changes of what can be changed in place.</summary>
internal sealed class ServiceDrafts(Random random)
{
    public const string Zone = "zone";
    public static readonly string[] Zones = ["a", "b", "c"];

    public ServiceSpec New(string name) => Fitting(new()
    {
        Name = name,

        // Not drawn, so that the histories of all others stay as they are.
        Mode = name[^1] switch
        {
            '3' or '7' => ServiceMode.Global,
            '5' => name[^2] is '1' or '3' ? ServiceMode.GlobalJob : ServiceMode.ReplicatedJob,
            _ => ServiceMode.Replicated,
        },
        DependsOn = name[^1] == '2' ? [new ServiceDependency(name[..^1] + '1', DependencyCondition.Healthy)] : [],
        Replicas = Replicas(),
        Container = new ContainerSpec
        {
            Image = random.OneIn(15) ? SimulatedMachine.MissingImage : "web:1", Env = [$"N={random.Next(3)}"], Mounts = MountsOf(name),
            Hostname = name[^1] is '1' or '9' ? "member-{{.Task.Slot}}" : null,
        },
        Members = new() { Group = name[^1] is '8' or '9' ? "group" : "", MaxUnavailable = name.EndsWith("19", StringComparison.Ordinal) ? 2 : 0 },
        Resources = new ResourceRequirements
        {
            Reservations = random.OneIn(2) ? default : new Resources(random.Next(1, 15) * 100_000_000L, random.Next(1, 32) * (64L << 20)),
            Generic = name[^1] == '4' ? [new GenericResource("gpu", 1)] : [],
        },
        Restart = Restart(),
        Placement = Placement() with { Priority = name[^1] switch { '4' or '7' => 10, '6' => 5, '1' or '8' => -5, _ => 0 } },
        Ports = Ports(),
        Update =
            Policy() with { FailureAction = random.Pick([UpdateFailureAction.Pause, UpdateFailureAction.Continue, UpdateFailureAction.Rollback]) },
        Rollback = Policy(),
    });

    public int Replicas() => random.OneIn(8) ? 0 : random.OneIn(15) ? random.Next(6, 25) : random.Next(1, 5);

    /// <summary>Without what a service of this mode cannot have. What a job alone has follows from the rest.</summary>
    public static ServiceSpec Fitting(ServiceSpec spec)
    {
        if (spec.Mode.IsGlobal()) spec = spec with { Replicas = 1, Placement = spec.Placement with { MaxReplicasPerNode = 0 } };
        return !spec.Mode.IsJob() ? spec : spec with
        {
            Update = new(),
            Rollback = new(),
            MaxConcurrent = spec.Mode == ServiceMode.ReplicatedJob && spec.Replicas > 2 ? 2 : 0,
            Schedule = spec.Container.Env[0] switch
            {
                "N=1" => new JobSchedule { Cron = "*/30 * * * * *" },
                "N=2" => new JobSchedule { Cron = "20 * * * * *", Overlap = OverlapPolicy.Replace, Missed = MissedRunPolicy.Skip },
                _ => null,
            },
        };
    }

    /// <summary>Half of the changes need new containers, and few of those bring an image that is not there.</summary>
    public ServiceSpec Changed(ServiceSpec spec) => Fitting(random.Next(10) switch
    {
        0 => spec with { Labels = spec.Labels.With("tier", $"{random.Next(4)}") },
        1 => spec with { Restart = Restart() },
        2 => spec with { Replicas = Replicas() },
        3 or 4 => spec with { Placement = Placement() },
        5 => spec with { Ports = Ports(), ForceUpdate = spec.ForceUpdate + 1 },
        6 => spec with { Container = spec.Container with { Image = SimulatedMachine.MissingImage } },
        _ => spec with
        {
            Container = spec.Container with { Image = $"web:{random.Next(1, 6)}" },
            Update = Policy() with { FailureAction = spec.Update.FailureAction },
        },
    });

    /// <summary>An image that services use is there or not any more, or a program of the node takes a port that they may want.</summary>
    public NodeDescription Changed(NodeDescription node) => random.OneIn(3)
        ? node with { TcpPorts = random.OneIn(2) ? [] : [8080 + random.Next(4)] }
        : node with { Images = random.OneIn(4) ? [] : [ImageReference.KeyOf($"web:{random.Next(1, 6)}")] };

    /// <summary>One volume that all slots share, one for each slot, or both. Not drawn either.</summary>
    private static ValueList<Mount> MountsOf(string name)
    {
        Mount shared = new() { Type = MountType.Volume, Source = "shared", Target = "/shared" };
        Mount own = new() { Type = MountType.Volume, Source = "own-{{.Task.Slot}}", Target = "/own" };
        return name[^1] switch { '6' => [shared], '8' => [own], '0' => [shared, own], _ => [] };
    }

    private UpdatePolicy Policy() => new()
    {
        Parallelism = random.OneIn(6) ? 0 : random.Next(1, 4),
        Delay = random.OneIn(3) ? random.Between(0.5, 5) : TimeSpan.Zero,
        Monitor = random.OneIn(4) ? TimeSpan.Zero : random.Between(1, 10),
        MaxFailureRatio = random.OneIn(3) ? random.NextDouble() : 0,
        Order = random.OneIn(2) ? UpdateOrder.StartFirst : UpdateOrder.StopFirst,
        FailureAction = random.OneIn(3) ? UpdateFailureAction.Continue : UpdateFailureAction.Pause,
    };

    private RestartPolicy Restart() => new()
    {
        Condition = random.OneIn(5) ? RestartCondition.None : random.OneIn(4) ? RestartCondition.OnFailure : RestartCondition.Any,
        Delay = random.Pick([TimeSpan.Zero, TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(5)]),
        MaxAttempts = random.OneIn(4) ? random.Next(1, 5) : 0,
        Window = random.OneIn(2) ? TimeSpan.Zero : random.Between(5, 60),
    };

    private Placement Placement() => new()
    {
        Constraints =
            random.OneIn(3) ? [$"node.labels.{Zone}=={random.Pick(Zones)}"] : random.OneIn(6) ? [$"node.labels.{Zone}!={random.Pick(Zones)}"] : [],
        SpreadOver = random.OneIn(5) ? [$"node.labels.{Zone}"] : [],
        MaxReplicasPerNode = random.OneIn(6) ? random.Next(1, 4) : 0,
    };

    private ValueList<PortSpec> Ports()
    {
        if (!random.OneIn(4)) return [];
        PortSpec port = new(PortProtocol.Tcp, 80, random.OneIn(3) ? 0 : 8080 + random.Next(4), PublishMode.Host);
        return random.OneIn(3) ? [port, new PortSpec(PortProtocol.Udp, 53, 0, PublishMode.Host)] : [port];
    }
}
