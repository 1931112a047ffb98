using Cluster.Control.Api;
using Cluster.Control.Releases;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Testing.Control;
using Cluster.UnitTests.Compose;
using Cluster.UnitTests.Problems;

namespace Cluster.UnitTests.Releases;

/// <summary>The stack <c>app</c> on three nodes. Programs of an image with the tag <c>bad</c> exit at once.</summary>
internal sealed class ReleaseScene
{
    public const string Exit = "task: non-zero exit (1)";

    /// <summary>The keys of a service whose tasks get no node.</summary>
    public const string Nowhere = "deploy: {placement: {constraints: [node.hostname==nowhere]}}";

    public ReleaseScene(int? featureLevel = null) =>
        Problems = new(featureLevel)
        {
            Crash = task => ImageOf(task).EndsWith(":bad", StringComparison.Ordinal) ? Exit : null,
        };

    public ProblemScene Problems { get; }

    public ControlScene Control => Problems.Control;

    public StackRecord Stack => Control.State.FindStackByName("app")!;

    public StackRelease Release => Stack.Release!;

    /// <summary>The verdicts of all revisions, oldest first.</summary>
    public string History =>
        string.Join(' ', RevisionHistory.Of(Control.State, Stack).Select(static one => one.Release?.State));

    /// <summary>Returns a service of a Compose file, named after its image.</summary>
    public static string Entry(string image, string keys = "") =>
        $"{image.Split(':')[0]}: {{image: '{image}', {keys}}}";

    public static StackSpec FileOf(params string[] entries) =>
        new ComposeDirectory().Stack($"services: {{{string.Join(", ", entries)}}}\nvolumes: {{data: {{}}}}");

    public RequestId NextRequest() => new(Control.Ids.Next());

    public ServiceRecord Service(string name) => Control.State.FindServiceByName($"app_{name}")!;

    public string ImageOf(TaskRecord task) => Control.State.GetTemplate(task.Template)!.Container.Image;

    public DeployOrder Order(params string[] entries) => new(FileOf(entries), NextRequest()) { Prunes = true };

    public StackDeployment Apply(DeployOrder order) => Control.Do(tx => order.Apply(tx, Control.Ids));

    /// <summary>Deploys, and leaves enough time for a release that works.</summary>
    public void Deploy(params string[] entries)
    {
        Apply(Order(entries));
        Run();
    }

    public void Update(ServiceSpec spec, bool isDocker = false)
    {
        ServiceRecord present = Control.State.FindServiceByName(spec.Name)!;
        Control.Do(tx =>
            new ServiceOrders(tx, isDocker ? Labels.Empty : null, Control.Ids).Update(
                present.Id,
                present.Meta.Version,
                spec
            )
        );
    }

    public void Rollback()
    {
        Control.Do(tx => StackCommands.Rollback(tx, Stack.Id, 0, Control.Ids));
        Run();
    }

    public void Run(int seconds = 40) => Problems.Run(seconds);
}
