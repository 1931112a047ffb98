using Cluster.Compose;
using Cluster.Control.Api;
using Cluster.Control.Clones;
using Cluster.Model;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Model.Volumes;
using Cluster.Testing.Control;
using Xunit;

namespace Cluster.UnitTests.Clones;

/// <summary>Two nodes, a stack <c>prod</c> from a Compose file, the network <c>proxy</c> and the secret <c>smtp</c>.</summary>
internal sealed class CloneScene
{
    public static readonly CloneRequest Plain = new("prod", "try");

    private uint _volumes;

    public CloneScene(string file)
    {
        Nodes = [Control.AddNode("a"), Control.AddNode("b")];
        Control.Do(tx => NetworkCommands.Create(tx, new NetworkSpec { Name = "proxy" }, Control.Ids));
        Control.Do(tx =>
            SecretCommands.Create(
                tx,
                new SecretSpec
                {
                    Kind = SecretKind.Secret,
                    Name = "smtp",
                    Content = [1, 2],
                },
                Control.Ids
            )
        );
        Deploy(file, "prod");
    }

    public ControlScene Control { get; } = new();

    public NodeId[] Nodes { get; }

    public StackRecord? Stack => Control.State.FindStackByName("try");

    public ServiceRecord this[string service] => Control.State.FindServiceByName(service)!;

    public static StackSpec Read(string file, string stack)
    {
        ComposeResult result = ComposeReader.Read(
            new ComposeInput
            {
                FileName = "stack.yml",
                Text = file,
                Directory = "/shop",
                StackName = stack,
                ReadFile = static _ => [.. "content"u8],
            }
        );
        Assert.True(result.Stack is not null, string.Join('\n', result.Errors));
        return result.Stack;
    }

    public static void AssertSays(string words, ClusterError error) =>
        Assert.Contains(words, error.Message, StringComparison.Ordinal);

    public StackDeployment Deploy(string file, string stack) =>
        Control.Do(tx => StackCommands.Deploy(tx, Read(file, stack), prune: true, Control.Ids));

    public ClonePlan Create(CloneRequest request) => Control.Do(tx => CloneCommands.Create(tx, request, Control.Ids));

    public ClusterError Refuses(CloneRequest request) =>
        Control.Refuses(tx => CloneCommands.Create(tx, request, Control.Ids));

    public ClonePlan Start(CloneContent content) =>
        Control.Do(tx => CloneCommands.Start(tx, Stack!.Id, content, Control.Ids));

    public ClonePlan CreateAndStart(CloneRequest request)
    {
        Create(request);
        return Start(request.Content);
    }

    public void AddVolume(NodeId node, string name) =>
        Control.SetNode(node, record =>
            record with
            {
                Description = record.Description with
                {
                    IdentifiesVolumes = true,
                    Inventory = record.Description.Inventory.With(new HeldVolume(name, new(++_volumes, 1))),
                },
            }
        );
}
