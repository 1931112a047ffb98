namespace Cluster.Model.Objects;

/// <summary>
/// Attaches a standalone container to networks of the cluster. The node requests the networks; the managers record the
/// allocated addresses in the node's record and send them to the node.
/// </summary>
public sealed record ContainerAttachment
{
    /// <summary>The maximum total <see cref="Length"/> of a node's attachments.</summary>
    public const int MaxLength = 16 * 1024;

    /// <summary>The length counted for the numeric fields.</summary>
    private const int FixedLength = 64;

    /// <summary>The container's id.</summary>
    public required TaskId Id { get; init; }

    /// <summary>The name that resolves to the container on all its networks, in addition to its aliases.</summary>
    public required string Name { get; init; }

    /// <summary>The networks as the user named them. The managers fill in names and ids.</summary>
    public ValueList<NetworkAttachment> Networks { get; init; } = [];

    /// <summary>A new number for each request, so that the container ignores responses to earlier ones.</summary>
    public ulong Request { get; init; }

    /// <summary>Set by the managers: one address on each network that could be attached.</summary>
    public ValueList<AttachedAddress> Addresses { get; init; } = [];

    /// <summary>
    /// Set by the managers: the reason why a network could not be attached. Empty if all were attached.
    /// </summary>
    public string Obstacle { get; init; } = "";

    /// <summary>Measured in characters.</summary>
    public int Length => FixedLength + Name.Length
        + Networks.Sum(static network => FixedLength + network.Name.Length + network.Aliases.Sum(static alias => alias.Length + 1));
}
