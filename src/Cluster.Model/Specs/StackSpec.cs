namespace Cluster.Model.Specs;

/// <summary>
/// A group of objects deployed under one name. Services refer to networks, secrets and configs by name. Any that the
/// stack does not define is external: it must already exist, and is kept when the stack is removed.
/// </summary>
public sealed record StackSpec
{
    /// <summary>A unique name, which all members carry in the label <see cref="Objects.StackRecord.Label"/>.</summary>
    public required string Name { get; init; }

    public ValueList<NetworkSpec> Networks { get; init; } = [];

    /// <summary>Secrets and configs.</summary>
    public ValueList<SecretSpec> Secrets { get; init; } = [];

    public ValueList<ServiceSpec> Services { get; init; } = [];

    /// <summary>Cluster volumes. Like local volumes they stay when the stack is removed or rolled back.</summary>
    public ValueList<Csi.CsiVolumeSpec> CsiVolumes { get; init; } = [];
}
