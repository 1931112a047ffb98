namespace Cluster.Model.Parsing;

/// <summary>Reads a list of directories with programs, as in the variable <c>PATH</c> on Linux.</summary>
public static class SearchPath
{
    /// <summary>
    /// Returns the files that a program's name may stand for, in the order to try. Relative directories are left out,
    /// so that the working directory never decides what runs as root.
    /// </summary>
    /// <param name="program">A name, or an absolute path, which stands for itself.</param>
    /// <param name="directories">Separated by colons.</param>
    public static IEnumerable<string> Candidates(string program, string? directories)
    {
        if (program.StartsWith('/'))
        {
            return [program];
        }

        return (directories ?? "")
            .Split(':')
            .Where(static directory => directory.StartsWith('/'))
            .Select(directory => $"{directory.TrimEnd('/')}/{program}");
    }
}
