namespace Cluster.Build.Dockerfiles;

/// <summary>
/// The limits of a Dockerfile, which docs/builds.md states. The daemon itself evaluates the file, so a short text must
/// not be able to take its stack, memory or CPU.
/// </summary>
internal static class DockerfileLimits
{
    /// <summary>In the file, and also in one build with the ONBUILD triggers that it runs.</summary>
    public const int MaxInstructions = 2000;

    /// <summary>Also bounds the recursion that orders the stages.</summary>
    public const int MaxStages = 500;

    /// <summary>In one instruction.</summary>
    public const int MaxFlags = 100;

    /// <summary>In one instruction.</summary>
    public const int MaxDocuments = 100;

    /// <summary>In one COPY or ADD.</summary>
    public const int MaxSources = 1000;

    /// <summary>Of variables in the default values of other variables.</summary>
    public const int MaxNesting = 16;

    /// <summary>Substitutions with a pattern in one build, such as <c>${A#v}</c>.</summary>
    public const int MaxPatterns = 256;

    public const int MaxPatternLength = 256;

    /// <summary>Of a word or a here-document, with the values of its variables.</summary>
    public const int MaxValueLength = 1 << 20;

    /// <summary>The characters of one <see cref="DockerfileBudget"/>.</summary>
    public const int MaxTotalLength = 8 << 20;
}
