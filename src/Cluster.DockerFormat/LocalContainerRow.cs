using Cluster.Api.V1;
using Cluster.Model.Time;
using StandaloneSpec = Cluster.Model.Specs.StandaloneSpec;

namespace Cluster.DockerFormat;

/// <summary>A standalone container as it appears in the lists of Docker's API.</summary>
public static class LocalContainerRow
{
    public static JsonObject Of(LocalContainer container, ClusterTime now)
    {
        StandaloneSpec spec = container.Spec.ToModel();
        return new JsonObject
        {
            ["Id"] = container.Id,
            ["Names"] = JsonText.Of(["/" + spec.Name]),
            ["Image"] = spec.Container.Image,
            ["ImageID"] = container.ImageDigest,
            ["Command"] = LocalContainerText.Command(container),
            ["Created"] = (long)(new ClusterTime(container.CreatedAtTicks).ToUtc() - DateTime.UnixEpoch).TotalSeconds,
            ["Ports"] = new JsonArray([.. container.Spec.Ports.Where(_ => container.Status.State == LocalContainerState.Running).Select(PortOf)]),
            ["Labels"] = JsonText.Of(spec.Container.Labels.Items),
            ["State"] = LocalContainerText.State(container),
            ["Status"] = LocalContainerText.Status(container, now),
            ["Health"] = new JsonObject
            {
                ["Status"] = LocalContainerText.Health(container),
                ["FailingStreak"] = container.Status.Health?.Failures ?? 0,
            },
            ["HostConfig"] = new JsonObject { ["NetworkMode"] = HostConfigJson.NetworkModeOf(spec) },
            ["NetworkSettings"] = new JsonObject { ["Networks"] = LocalContainerJson.NetworksOf(container, spec) },
            ["Mounts"] = new JsonArray([.. LocalContainerJson.MountsOf(container, spec)]),
        };
    }

    private static JsonNode PortOf(LocalPort port) => new JsonObject
    {
        ["IP"] = LocalContainerText.AddressOf(port),
        ["PrivatePort"] = port.TargetPort,
        ["PublicPort"] = port.PublishedPort,
        ["Type"] = PortSyntax.Name(port.Protocol.ToModel("protocol")),
    };
}
