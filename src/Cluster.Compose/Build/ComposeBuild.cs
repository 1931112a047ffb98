using System.Collections.Immutable;

namespace Cluster.Compose.Build;

/// <summary>How the image of a service is built: its <c>build</c> key, with absolute paths.</summary>
public sealed record ComposeBuild
{
    /// <summary>The service's name in the cluster.</summary>
    public required string Service { get; init; }

    /// <summary>The name that the service's spec has for the image.</summary>
    public required string Image { get; init; }

    /// <summary>
    /// Whether the file names the image, so that a registry may have it. Otherwise only a build makes it.
    /// </summary>
    public bool IsNamed { get; init; }

    /// <summary><c>pull_policy: build</c>: every deployment builds.</summary>
    public bool IsAlwaysBuilt { get; init; }

    public required string Context { get; init; }

    /// <summary>The path of the Dockerfile, which may be outside of the context.</summary>
    public required string Dockerfile { get; init; }

    /// <summary>The text of <c>dockerfile_inline</c>; null: the file counts.</summary>
    public string? InlineDockerfile { get; init; }

    public Labels Arguments { get; init; } = Labels.Empty;

    public Labels Labels { get; init; } = Labels.Empty;

    /// <summary>Further names of the image.</summary>
    public ValueList<string> Tags { get; init; } = [];

    /// <summary>The build stage; empty: the last.</summary>
    public string Target { get; init; } = "";

    /// <summary>The <c>platform</c> of each service that uses the image.</summary>
    public ValueList<string> Platforms { get; init; } = [];

    /// <summary>From <c>build.platforms</c>. If both lists are empty, the image is for the node that builds.</summary>
    public ValueList<string> ListedPlatforms { get; init; } = [];

    public bool NoCache { get; init; }

    public bool Pull { get; init; }

    public NetworkMode Network { get; init; } = NetworkMode.Bridge;

    /// <summary>ADD downloads nothing from the node's loopback. No key of a file sets this.</summary>
    public bool DeniesLoopback { get; init; }

    /// <summary>Lines for <c>/etc/hosts</c> of the steps, as name:address.</summary>
    public ValueList<string> Hosts { get; init; } = [];

    public ValueList<ComposeBuildSecret> Secrets { get; init; } = [];

    public ValueList<ComposeBuildContext> Contexts { get; init; } = [];

    /// <summary>
    /// Errors below <c>build</c> of a named image. They prevent the build, but not a deployment without one.
    /// </summary>
    public IReadOnlyList<ComposeProblem> Errors { get; init; } = [];

    /// <summary>Warnings below <c>build</c> of a named image, to be shown when it is built.</summary>
    public IReadOnlyList<ComposeProblem> Warnings { get; init; } = [];
}

/// <summary>A secret for <c>RUN --mount=type=secret</c>. Its content is never printed.</summary>
public sealed record ComposeBuildSecret(string Id, ImmutableArray<byte> Content)
{
    public override string ToString() => $"{Id} ***";
}

/// <summary>One of <c>additional_contexts</c>, which takes the place of a name in FROM and --from.</summary>
/// <param name="Source">An image, or the absolute path of a directory.</param>
public sealed record ComposeBuildContext(string Name, string Source, bool IsImage)
{
    public const string ImageScheme = "docker-image://";
}
