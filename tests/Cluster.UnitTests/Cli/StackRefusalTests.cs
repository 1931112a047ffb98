using Cluster.Control.Api;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Testing.Control;
using Xunit;

namespace Cluster.UnitTests.Cli;

/// <summary>What somebody reads whose Compose file is refused by the managers.</summary>
public sealed class StackRefusalTests
{
    private static readonly Labels Mark = Labels.Empty.With(StackRecord.Label, "shop");

    [Theory]
    [InlineData(
        "shop_db", "stack shop was not deployed: service shop_db: no such secret: password; 'cluster secret ls' lists the existing ones")]
    [InlineData("shop_web", "stack shop was not deployed: service shop_web: it already exists and is not part of stack shop")]
    public void Names_a_service_once(string service, string message)
    {
        ControlScene scene = new();
        scene.AddNode();
        scene.AddService("shop_web", 1);
        ContainerSpec container = new()
        {
            Image = "lab/web:1",
            Secrets = [new SecretReference(SecretKind.Secret, "password", default, "password", 0, 0, SecretReference.DefaultMode)],
        };
        StackSpec stack = new() { Name = "shop", Services = [new ServiceSpec { Name = service, Labels = Mark, Container = container }] };
        Assert.StartsWith(message, scene.Refuses(t => StackCommands.Deploy(t, stack, prune: false, scene.Ids)).Message, StringComparison.Ordinal);
    }
}
