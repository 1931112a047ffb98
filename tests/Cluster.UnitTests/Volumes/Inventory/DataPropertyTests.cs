using Cluster.Model.Backups;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Xunit;

namespace Cluster.UnitTests.Volumes.Inventory;

/// <summary>
/// Crosses the kinds of mounts with the operations that start new tasks. Each task that runs afterwards has the data of its
/// slot, unless the command has named the mount. A task that waits says for which data.
/// </summary>
public sealed class DataPropertyTests
{
    private const int SeedsPerCase = 4;

    private static readonly MountKind[] Kinds =
    [
        new("named", "/named", "named:/named"),
        new("of each slot", "/slot", "{type: volume, source: slot, target: /slot}", MaxReplicas: 3),
        new(
            "shared",
            "/shared",
            "{type: volume, source: shared, target: /shared, x-cluster-data: shared}",
            MaxReplicas: 3
        ),
        new("bind", "/bind", "/srv/bind:/bind"),
        new("named bind", "/optioned", "optioned:/optioned"),
        new("exclusive bind", "/exclusive", Bind("exclusive")),
        new(
            "shared bind",
            "/shared-bind",
            Bind("shared").Replace("/shared", "/shared-bind", StringComparison.Ordinal),
            MaxReplicas: 3
        ),
        new("anonymous", "/anonymous", "/anonymous", MaxReplicas: 3),
        new("image", "/image", Mount: null, MaxReplicas: 3, DataScene.ImageWithVolume),
        new("layer", "/", Mount: null, MaxReplicas: 3, DataScene.ImageWithLayer),
    ];

    private static readonly string[] Operations =
    [
        "update",
        "drain",
        "failover",
        "clone",
        "restore",
        "restore of an old schedule",
        "rollback",
    ];

    public static IEnumerable<object[]> Cases =>
        Kinds.SelectMany(kind => Operations.Select(operation => new object[] { kind.Name, operation }));

    [Theory]
    [MemberData(nameof(Cases))]
    public void The_data_arrives_or_the_command_names_what_it_leaves_out(string kind, string operation)
    {
        for (int seed = 1; seed <= SeedsPerCase; seed++)
        {
            Random random = new(
                (seed * 100)
                    + (Array.FindIndex(Kinds, one => one.Name == kind) * 10)
                    + Array.IndexOf(Operations, operation)
            );
            MountKind first = Kinds.Single(one => one.Name == kind);
            IEnumerable<MountKind> others = Kinds.Where(other =>
                other.Mount is not null && seed > 1 && random.Next(4) == 0
            );
            Check([.. others.Prepend(first).Distinct()], operation, random, $"seed {seed}");
        }
    }

    private static string Bind(string use) =>
        $"{{type: bind, source: /srv/{use}, target: /{use}, bind: {{create_host_path: true}}, x-cluster-data: {use}}}";

    private static void Check(MountKind[] kinds, string operation, Random random, string name)
    {
        DataScene scene = new(random.Next());
        NodeId[] nodes = [scene.AddNode("a"), scene.AddNode("b"), scene.AddNode("c")];
        int replicas = random.Next(1, kinds.Min(kind => kind.MaxReplicas) + 1);
        IReadOnlyList<string> deployed = scene.Deploy(FileOf(kinds, replicas, version: 1));
        TaskRecord[] tasks = scene.Running("prod_app");
        Assert.Equal(replicas, tasks.Length);
        foreach ((TaskRecord task, MountKind kind) in tasks.SelectMany(task => kinds.Select(kind => (task, kind))))
        {
            scene.Write(task, kind.Target, kind.ContentOf(task.Slot));
        }

        scene.Settle();
        NodeId victim = tasks[random.Next(replicas)].NodeId;
        DataOperations commands = new(scene);
        IReadOnlyList<string> said = operation switch
        {
            "update" => scene.Deploy(FileOf(kinds, replicas, version: 2)),
            "drain" => Drain(scene, victim, scene.Deploy(FileOf(kinds, replicas, version: 1)).Union(deployed)),
            "failover" => commands.Fail(victim),
            "clone" => commands.Clone(),
            "rollback" => commands.RollBack(),
            _ => commands.Restore(new BackupScope("s3:backups", HasAllData: operation == "restore"), ["x", "a", "y"]),
        };

        string context =
            $"{name}, {replicas} replicas with {string.Join(", ", kinds.Select(kind => kind.Name))}; said: {string.Join(" | ", said)}";
        string service = operation == "clone" ? "try_app" : "prod_app";
        bool mayWait = operation is "drain" or "failover" or "restore of an old schedule";
        Assert.True(
            mayWait || scene.Running(service).Length == replicas,
            $"tasks wait: {scene.Current(service)[^1].Status.Error}; {context}"
        );
        Assert.All(scene.Current(service).Except(scene.Running(service)), task =>
            Assert.Contains("its data", task.Status.Error, StringComparison.Ordinal)
        );
        foreach (
            (TaskRecord task, MountKind kind) in scene
                .Running(service)
                .SelectMany(task => kinds.Select(kind => (task, kind)))
        )
        {
            bool hasArrived =
                scene.PlacesOf(task).ContainsKey(kind.Target)
                && scene.Read(task, kind.Target) == kind.ContentOf(task.Slot);
            Assert.True(
                hasArrived || (kind.MayBeLeftOutBy(operation) && said.Any(kind.IsNamedIn)),
                $"{kind.Name} is lost in slot {task.Slot}; {context}"
            );
        }
    }

    /// <summary>A drain says nothing itself about the data of single tasks. The deployment has.</summary>
    private static string[] Drain(DataScene scene, NodeId node, IEnumerable<string> warnings)
    {
        string[] said = [.. warnings];
        scene.Control.Drain(node);
        scene.Settle();
        return said;
    }

    private static string FileOf(MountKind[] kinds, int replicas, int version) =>
        $$"""
            services:
              app:
                image: {{kinds[0].Image}}
                environment: {VERSION: "{{version}}"}
                volumes: [{{string.Join(", ", kinds.Select(kind => kind.Mount).OfType<string>())}}]
                deploy: {replicas: {{replicas}}}
            volumes:
              named:
              optioned:
                driver_opts: {type: none, o: bind, device: /srv/optioned}
              shared:
              slot:
                name: "prod_slot-{{"{{.Task.Slot}}"}}"
            """;

    private sealed record MountKind(
        string Name,
        string Target,
        string? Mount,
        int MaxReplicas = 1,
        string Image = "app:1"
    )
    {
        private bool IsBind => Name.EndsWith("bind", StringComparison.Ordinal);

        private bool IsOfOneTask => Name is "anonymous" or "image" or "layer";

        public string ContentOf(int slot) =>
            Name.StartsWith("shared", StringComparison.Ordinal) ? Name : $"{Name} {slot}";

        /// <summary>A warning does not excuse everything: these are the only losses that the manual allows.</summary>
        public bool MayBeLeftOutBy(string operation) =>
            operation switch
            {
                "restore" => Name == "layer",
                "clone" or "rollback" => IsBind || IsOfOneTask,
                _ => IsOfOneTask,
            };

        public bool IsNamedIn(string line) =>
            line.Contains(Name == "layer" ? "outside its mounts" : Target, StringComparison.Ordinal);
    }
}
