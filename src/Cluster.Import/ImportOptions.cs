using Cluster.Client.Ssh;

namespace Cluster.Import;

/// <summary>The arguments and flags of <see cref="ImportCommand"/>.</summary>
/// <param name="Stacks">Empty selects all.</param>
internal sealed record ImportOptions(SshAddress Source, IReadOnlyList<string> Stacks)
{
    public bool IsDryRun { get; init; }

    public bool IsConfirmed { get; init; }

    public bool IsUndo { get; init; }

    public bool IsForced { get; init; }

    /// <summary>The names of new nodes, by the name of the old one.</summary>
    public required IReadOnlyDictionary<string, string> Successors { get; init; }

    /// <summary>The addresses of Swarm nodes, by name.</summary>
    public required IReadOnlyDictionary<string, SshAddress> Addresses { get; init; }

    public required IReadOnlyList<string> AcceptedBinds { get; init; }

    public TimeSpan Timeout { get; init; }

    public bool Selects(string stack) => Stacks.Count == 0 || Stacks.Contains(stack);
}
