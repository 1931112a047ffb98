using Cluster.Import.Planning;
using Cluster.Import.Progress;

namespace Cluster.Import;

/// <summary>What the command does with stacks that move together.</summary>
internal enum ImportAction
{
    Import,
    Resume,
    Undo,

    /// <summary>They were imported earlier.</summary>
    None,
}

/// <summary>The plan for stacks that move together.</summary>
internal sealed record ImportStep(ImportAction Action, ImportRecord Record, Findings Findings);

/// <summary>The plan that the command has printed so far.</summary>
internal sealed class ImportReport
{
    /// <summary>How the new nodes differ from the old ones.</summary>
    public IReadOnlyList<string> NodeDifferences { get; set; } = [];

    /// <summary>The names of the new nodes, by the names of the old ones.</summary>
    public IReadOnlyList<(string Old, string New)> Nodes { get; set; } = [];

    public List<ImportStep> Steps { get; } = [];

    public List<string> NotImported { get; } = [];
}
