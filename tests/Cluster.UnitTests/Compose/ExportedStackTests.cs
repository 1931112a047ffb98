using Cluster.Compose.Export;
using Cluster.Control.Api;
using Cluster.Model.Objects;
using Cluster.Model.Parsing;
using Cluster.Model.Specs;
using Cluster.Testing.Control;
using Xunit;

namespace Cluster.UnitTests.Compose;

/// <summary>A running stack as a file: the cluster has completed its specs by then.</summary>
public sealed class ExportedStackTests
{
    private readonly ComposeDirectory _directory = new();
    private readonly ControlScene _scene = new();

    [Fact]
    public void Changes_nothing_when_it_is_deployed_again()
    {
        _scene.AddNode();
        _scene.Do(t => NetworkCommands.Create(t, new NetworkSpec { Name = "shared" }, _scene.Ids));
        StackSpec stack = _directory.Stack(ComposeWriterTests.Everything);
        Dictionary<string, PinnedImage> pins = stack.Services.SelectMany(service => service.Container.Images()).Distinct(StringComparer.Ordinal)
            .ToDictionary(image => image, image => new PinnedImage($"{ImageReference.Parse(image).Value}@sha256:{new string('a', 64)}", []));
        Deploy(stack with { Services = [.. stack.Services.Select(service => service.WithImages(pins))] });
        _scene.AgentsObey();
        StackSpec running = new()
        {
            Name = stack.Name,
            Networks = [.. _scene.State.Networks.Select(network => network.Spec).Where(network => network.Labels.Get(StackRecord.Label) is not null)],
            Secrets = [.. _scene.State.Secrets.Select(file => file.ToSpec())],
            Services = [.. _scene.State.Services.Select(service => service.Spec)],
        };
        Assert.Empty(Deploy(_directory.Stack(ComposeWriter.Write(running))).Changes.Select(change => $"{change.Action} {change.Name}"));
    }

    private StackDeployment Deploy(StackSpec stack) => _scene.Do(t => StackCommands.Deploy(t, stack, prune: true, _scene.Ids));
}
