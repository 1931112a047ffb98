using Cluster.Model.Clones;

namespace Cluster.Control.Clones;

/// <summary>The settings of a new clone. <c>CreateCloneRequest</c> in clones.proto describes them.</summary>
public sealed record CloneRequest(string Source, string Name)
{
    public TimeSpan Ttl { get; init; }

    public CloneAllowances Allowances { get; init; } = new();

    public ValueList<string> Routes { get; init; } = [];

    public CloneContent Content { get; init; } = new();
}

/// <summary>What a clone runs.</summary>
/// <param name="Saved">The source as a backup has it, or null for the source as it runs.</param>
/// <param name="Changed">A version that is deployed onto the clone at once, or null.</param>
/// <param name="Prunes">Whether that removes the services that it does not have.</param>
public sealed record CloneContent(StackSpec? Saved = null, StackSpec? Changed = null, bool Prunes = false);

/// <summary>A clone, what its isolation leaves out, and its services.</summary>
public sealed record ClonePlan(StackRecord Stack, IReadOnlyList<string> Notes, IReadOnlyList<ServiceSpec> Services);
