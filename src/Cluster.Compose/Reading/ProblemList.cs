using Cluster.Compose.Yaml;

namespace Cluster.Compose.Reading;

/// <summary>
/// Collects errors and warnings, so that the user sees them all at once. Reading stops at the error limit.
/// </summary>
internal sealed class ProblemList(string file)
{
    /// <summary>No user reads more problems than this.</summary>
    private const int MaxProblems = 100;

    private readonly HashSet<ComposeProblem> _errors = [];
    private readonly HashSet<ComposeProblem> _warnings = [];

    public IReadOnlyList<ComposeProblem> Errors => Sorted(_errors);

    public IReadOnlyList<ComposeProblem> Warnings => Sorted(_warnings);

    public int ErrorCount => _errors.Count;

    public void Error(Position position, string key, string message) =>
        AddError(new ComposeProblem(position.Source?.Name ?? file, position.Line, position.Column, key, message));

    /// <summary>Reports a problem in a file that the Compose file refers to.</summary>
    public void ErrorIn(string otherFile, int line, string message) => AddError(new ComposeProblem(otherFile, line, 1, "", message));

    /// <summary>Reports a problem in a file that the Compose file refers to.</summary>
    public void WarnIn(string otherFile, int line, string message) => AddWarning(new ComposeProblem(otherFile, line, 1, "", message));

    public void Warn(Position position, string key, string message) =>
        AddWarning(new ComposeProblem(position.Source?.Name ?? file, position.Line, position.Column, key, message));

    private void AddError(ComposeProblem problem)
    {
        _errors.Add(problem);
        if (_errors.Count >= MaxProblems) throw new EnoughErrorsException();
    }

    private void AddWarning(ComposeProblem problem)
    {
        if (_warnings.Count < MaxProblems) _warnings.Add(problem);
    }

    private static List<ComposeProblem> Sorted(HashSet<ComposeProblem> problems) =>
        [.. problems.OrderBy(p => p.File, StringComparer.Ordinal).ThenBy(p => p.Line).ThenBy(p => p.Column)
            .ThenBy(p => p.Message, StringComparer.Ordinal)];
}
