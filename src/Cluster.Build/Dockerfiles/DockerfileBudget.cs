using static Cluster.Build.Dockerfiles.DockerfileLimits;

namespace Cluster.Build.Dockerfiles;

/// <summary>
/// Counts what one pass over a Dockerfile costs, and refuses the file when that exceeds <see cref="DockerfileLimits"/>.
/// Whatever multiplies text is charged before it is made: variables, port ranges, triggers, and inherited settings.
/// </summary>
internal sealed class DockerfileBudget
{
    private long _length;
    private int _instructions;
    private int _patterns;

    /// <summary>The line that is being evaluated, for messages.</summary>
    public int Line { get; set; } = 1;

    public void SpendInstruction(int line, int length)
    {
        Line = line;
        if (++_instructions > MaxInstructions)
        {
            throw Wrong($"there are more than {MaxInstructions} instructions, with ONBUILD triggers: combine some");
        }

        SpendText(length);
    }

    public void SpendText(int length)
    {
        _length += length;
        if (_length > MaxTotalLength)
        {
            throw Wrong(
                $"the file expands to more than {MaxTotalLength >> 20} MiB, with its variables, port ranges and "
                    + "inherited settings: keep large data in files"
            );
        }
    }

    public void SpendPattern()
    {
        if (++_patterns > MaxPatterns)
        {
            throw Wrong($"there are more than {MaxPatterns} substitutions with a pattern: do some in a RUN");
        }
    }

    public RuntimeException Wrong(string reason) => Instruction.Wrong(Line, reason);
}
