namespace Cluster.Model.Objects;

/// <summary>
/// The names of the networks, secrets and configs that a stack's deployments have declared, and not pruned since. The
/// stack's label cannot tell: it also marks what a scoped identity has created by hand. Each list is sorted.
/// </summary>
public sealed record DeclaredObjects(ValueList<string> Networks, ValueList<string> Secrets, ValueList<string> Configs)
{
    public static readonly DeclaredObjects None = new([], [], []);

    public bool Contains(NetworkRecord network) => Networks.Contains(network.Spec.Name);

    public bool Contains(SecretRecord file) => (file.Kind == SecretKind.Secret ? Secrets : Configs).Contains(file.Name);
}
