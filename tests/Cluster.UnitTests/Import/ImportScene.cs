using System.Text.Json.Nodes;
using Cluster.Import.Planning;
using Cluster.Import.Source;
using Cluster.Import.Translation;
using Cluster.Model.Ids;
using Cluster.Model.Import;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using NodeVolumes = Cluster.Api.V1.NodeVolumes;

namespace Cluster.UnitTests.Import;

/// <summary>A Swarm of the nodes a and b, whose database runs on b, and an empty cluster of m1 and w1.</summary>
internal sealed class ImportScene
{
    public static readonly SourceNode A = new("id-of-a", "a") { IsManager = true };
    public static readonly SourceNode B = new("id-of-b", "b") { Labels = Labels.Empty.With("db", "true") };

    public ImportScene() =>
        Source = new SourceState("swarm", [A, B], new DockerObjects { Services = [Service] })
        {
            Containers = [TaskOn(B)],
            Volumes = [VolumeOn(B)],
        };

    public JsonObject Service { get; } =
        Json(
            """
            {"ID": "s1", "Spec": {
              "Name": "shop_db", "Labels": {"com.docker.stack.namespace": "shop"}, "Mode": {"Replicated": {"Replicas": 1}},
              "TaskTemplate": {
                "ContainerSpec": {"Image": "postgres:15", "Mounts": [{"Type": "volume", "Source": "data", "Target": "/data"}]},
                "Placement": {"Constraints": []}},
              "EndpointSpec": {"Ports": [{"Protocol": "tcp", "TargetPort": 5432, "PublishedPort": 5432}]}},
             "Endpoint": {"Ports": [{"Protocol": "tcp", "TargetPort": 5432, "PublishedPort": 5432}]}}
            """
        );

    public SourceState Source { get; set; }

    public TargetState Target { get; set; } =
        new("cluster", [Node(101, "m1", NodeRole.Manager), Node(102, "w1", NodeRole.Worker)])
        {
            Volumes = [new NodeVolumes { NodeName = "m1" }, new NodeVolumes { NodeName = "w1" }],
        };

    public Dictionary<string, string> Map { get; } = [];

    public JsonArray Mounts => Service.At("Spec.TaskTemplate.ContainerSpec.Mounts")!.AsArray();

    public static JsonObject Json(string text) => JsonNode.Parse(text)!.AsObject();

    public static SourceVolume VolumeOn(SourceNode node) => new(node, "data", "/volumes/data");

    public static SourceContainer TaskOn(SourceNode node, int slot = 1, bool isRunning = true) =>
        new(
            node,
            "shop_db",
            Json(
                $$$"""
                {"Id": "c{{{slot}}}", "Name": "/shop_db.{{{slot}}}.{{{node.Name}}}", "State": {"Running": {{{(
                    isRunning ? "true" : "false"
                )}}}},
                 "Config": {"Labels": {"com.docker.swarm.service.name": "shop_db"}},
                 "Mounts": [{"Type": "volume", "Name": "data", "Destination": "/data"}]}
                """
            )
        );

    public void Constrain(string constraint) =>
        Service.At("Spec.TaskTemplate.Placement")!["Constraints"] = new JsonArray(constraint);

    public NodeVolumes AddTargetVolume(string node, string source)
    {
        NodeVolumes volumes = Target.Volumes.Single(one => one.NodeName == node);
        volumes.Volumes.Add(new Cluster.Api.V1.Volume { Name = "data", Labels = { [ImportSource.Label] = source } });
        return volumes;
    }

    public TranslatedStack Translate() =>
        SwarmTranslator
            .Translate(Source.Objects with { Volumes = [Json("""{"Name": "data", "Driver": "local"}""")] })
            .Single();

    public ImportPlan Plan(TranslatedStack? stack = null, params string[] acceptedBinds)
    {
        stack ??= Translate();
        NodeMap nodes = new(Source, Target, stack.Spec.Services, Map, earlier: null);
        BindSources binds = new(Source, nodes, acceptedBinds);
        return new ImportPlan(new BindReplacement([stack], Source, binds).Apply(), Source, Target, nodes, binds);
    }

    private static NodeRecord Node(uint id, string name, NodeRole role) =>
        new()
        {
            Id = new NodeId(id),
            Spec = new NodeSpec { Name = name, Role = role },
            Status = new NodeStatus { State = NodeState.Ready },
            Certificate = new NodeCertificate([], [], role),
        };
}
