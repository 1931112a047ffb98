using Cluster.Model;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Model.Volumes;
using Cluster.Simulation.World;

namespace Cluster.Simulation.NodeFailures;

/// <summary>Draws services that leave little room, so that the loss of a node has consequences.</summary>
internal sealed class DrawnServices(Random random)
{
    public const string LocalImage = "built";

    public static readonly string[] Zones = ["a", "a", "b", "c"];

    public IEnumerable<ServiceSpec> Draw()
    {
        for (int i = random.Next(2, 6); i > 0; i--)
        {
            yield return Stateless($"app{i}");
        }

        if (random.OneIn(2))
        {
            yield return WithVolumes(Demanding("files", random.Next(1, 3)), copies: 1, "files-{{.Task.Slot}}");
        }

        // Never both: a task without its image keeps changing nodes, and the load of the moment breaks a failover's ties.
        if (random.OneIn(3))
        {
            string version = random.OneIn(2) ? ":1" : $"@sha256:{new string('a', 64)}";
            yield return new()
            {
                Name = LocalImage,
                Replicas = 1,
                Container = new() { Image = LocalImage + version },
            };
            yield break;
        }

        // Forecasts try every order of two failovers, but not of more.
        for (int i = random.Next(1, 3); i > 0; i--)
        {
            string[] volumes = random.OneIn(4) ? [$"data{i}", $"log{i}"] : [$"data{i}"];
            yield return WithVolumes(Demanding($"db{i}", replicas: 1), random.Next(2, 4), volumes);
        }
    }

    private ServiceSpec Stateless(string name)
    {
        ServiceSpec spec = Demanding(name, random.Pick([1, 1, 2, 3, 4, 6]));
        return random.Next(10) switch
        {
            0 => spec with { Mode = ServiceMode.Global, Replicas = 1 },
            1 => spec with
            {
                Mode = ServiceMode.ReplicatedJob,
                Restart = new() { Condition = RestartCondition.OnFailure },
            },
            2 or 3 => spec with { Placement = spec.Placement with { MaxReplicasPerNode = random.Next(1, 3) } },
            4 or 5 => spec with { Placement = spec.Placement with { SpreadOver = ["node.labels.zone"] } },
            6 or 7 => spec with { Ports = [new(PortProtocol.Tcp, 80, random.Next(8080, 8082), PublishMode.Host)] },
            _ => spec,
        };
    }

    private ServiceSpec Demanding(string name, int replicas) =>
        new()
        {
            Name = name,
            Replicas = replicas,
            Container = new() { Image = "web:1" },
            Resources = new()
            {
                Reservations = new(random.Pick([0, 0, 1, 2]) * 1_000_000_000L, random.Pick([0L, 0, 1, 3]) << 30),
            },
            Placement = new() { Constraints = random.OneIn(4) ? [$"node.labels.zone=={random.Pick(Zones)}"] : [] },
            Restart = new() { Condition = random.OneIn(10) ? RestartCondition.None : RestartCondition.Any },
        };

    private ServiceSpec WithVolumes(ServiceSpec spec, int copies, params string[] names)
    {
        Labels labels = Labels.Empty;
        if (copies > 1)
        {
            labels = labels
                .With(CopyPolicy.CopiesLabel, $"{copies}")
                .With(CopyPolicy.EveryLabel, $"{random.Next(5, 30)}s");
        }

        IEnumerable<Mount> mounts = names.Select(
            (name, i) =>
                new Mount
                {
                    Type = MountType.Volume,
                    Source = name,
                    Target = $"/v{i}",
                    VolumeLabels = labels,
                }
        );
        return spec with { Container = spec.Container with { Mounts = [.. mounts] } };
    }
}
