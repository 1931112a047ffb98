using Cluster.Build.Dockerfiles;
using Cluster.Model;
using Cluster.Model.Parsing;

namespace Cluster.Build;

/// <summary>
/// What is known of the build for one platform before its first step: the stages that it needs, and their platforms.
/// The constructor throws if the node cannot build them.
/// </summary>
internal sealed class BuildPlan
{
    private readonly Dictionary<int, BuildPlatform?> _platforms = [];
    private readonly Dockerfile _dockerfile;
    private readonly BuildRequest _request;
    private readonly Emulators _emulators;

    public BuildPlan(
        Dockerfile dockerfile,
        BuildRequest request,
        BuildPlatform? wanted,
        BuildPlatform own,
        Emulators emulators
    )
    {
        _dockerfile = dockerfile;
        _request = request;
        _emulators = emulators;
        Wanted = wanted;
        Target = dockerfile.FindTarget(request.Target);
        Arguments = new BuildArguments(request.Arguments, outer: null);
        Words = new Words(dockerfile.Escape, Arguments.ValueOf, new DockerfileBudget());
        Arguments.Predefine(own, wanted ?? own, dockerfile.Stages[Target].Name);
        foreach (Instruction argument in dockerfile.Arguments)
        {
            Words.Budget.SpendInstruction(argument.Line, argument.Text.Length);
            Arguments.Declare(argument, Words);
        }

        Stages = dockerfile.Needed(Target, Words, name => ContextOf(name) is not null);
        foreach (int index in Stages)
        {
            _platforms[index] = FindPlatform(index, own);
        }

        CheckResult();
        CheckCommands();
    }

    /// <summary>The platform that the client has asked for, if any.</summary>
    public BuildPlatform? Wanted { get; }

    /// <summary>The stage that gives the image.</summary>
    public int Target { get; }

    /// <summary>The stages that the target needs, in the order in which they are built.</summary>
    public IReadOnlyList<int> Stages { get; }

    /// <summary>The arguments before the first FROM.</summary>
    public BuildArguments Arguments { get; }

    /// <summary>Expands those arguments. Its budget is that of the whole build.</summary>
    public Words Words { get; }

    /// <summary>Returns null if nobody names a platform. The stage then takes any image that the node would run.</summary>
    public BuildPlatform? PlatformOf(int stage) => _platforms[stage];

    /// <summary>Returns the stage that a stage builds on, or a negative number if that is an image.</summary>
    public int ParentOf(int stage)
    {
        string name = Words.Expand(_dockerfile.Stages[stage].Image);
        return ContextOf(name) is null ? _dockerfile.FindBase(name, stage) : -1;
    }

    /// <summary>Clients write the names of images in their short form, without the tag "latest".</summary>
    public NamedContext? ContextOf(string name)
    {
        string familiar = ImageReference.Parse(name) is { IsOk: true, Value: var image } ? image.Familiar : name;
        return _request.Contexts.FirstOrDefault(context =>
            string.Equals(context.Name, name, StringComparison.Ordinal)
            || string.Equals(context.Name, familiar, StringComparison.Ordinal)
            || string.Equals(context.Name + ":latest", familiar, StringComparison.Ordinal)
        );
    }

    /// <summary>Throws if the node cannot run a command of this stage.</summary>
    public void CheckCommand(Instruction run, int stage)
    {
        if (PlatformOf(stage) is { } platform && _emulators.FindObstacle(platform) is { } obstacle)
        {
            throw run.Wrong(obstacle);
        }
    }

    private BuildPlatform? FindPlatform(int stage, BuildPlatform own)
    {
        Instruction from = _dockerfile.Stages[stage].From;
        Words.Budget.Line = from.Line;
        string named = Words.Expand(from.Flags.GetValueOrDefault("platform", ""));
        BuildPlatform? platform = Wanted;
        if (named.Length > 0)
        {
            Result<BuildPlatform> parsed = BuildPlatform.Parse(named, own);
            platform = parsed.Error is { } error ? throw from.Wrong($"--platform: {error.Message}") : parsed.Value;
        }

        return ParentOf(stage) is >= 0 and var parent ? _platforms[parent] : platform;
    }

    /// <summary>An image with the programs of another platform would fail only on the nodes that it was built for.</summary>
    private void CheckResult()
    {
        if (Wanted is null || _request.ExportsFiles || Wanted.Runs(PlatformOf(Target)!))
        {
            return;
        }

        throw _dockerfile
            .Stages[Target]
            .From.Wrong(
                $"the image is built for {Wanted}, but this stage is for {PlatformOf(Target)}: "
                    + "end with a stage without --platform, and copy the files into it"
            );
    }

    private void CheckCommands()
    {
        foreach (int stage in Stages)
        {
            if (_dockerfile.Stages[stage].Steps.Find(static step => step.Keyword is "RUN") is { } run)
            {
                CheckCommand(run, stage);
            }
        }
    }
}
