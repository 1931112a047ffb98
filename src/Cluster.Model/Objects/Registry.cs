namespace Cluster.Model.Objects;

/// <summary>The settings that nodes need to pull images from a registry. Never printed.</summary>
public sealed record Registry
{
    /// <summary>
    /// The user of a login whose password is an identity token, as Docker's credential helpers write it. The registry's
    /// token service exchanges it for access tokens (OAuth 2 calls it a refresh token).
    /// </summary>
    public const string IdentityTokenUser = "<token>";

    /// <summary>
    /// The name used in image references, such as <c>docker.io</c> or <c>registry.example.org:5000</c>.
    /// </summary>
    public required string Name { get; init; }

    /// <summary>The user of the login for the whole registry. Empty if there is none.</summary>
    public string User { get; init; } = "";

    public string Password { get; init; } = "";

    /// <summary>CA certificates in PEM that are trusted for the registry, in addition to the system's.</summary>
    public string Roots { get; init; } = "";

    /// <summary>The registries that mirror this one, each as <c>HOST[/PATH]</c>. They are tried first, in this order.</summary>
    public ValueList<string> Mirrors { get; init; } = [];

    /// <summary>Nodes use plain HTTP when the registry has no HTTPS.</summary>
    public bool IsInsecure { get; init; }

    /// <summary>Logins for a path, of a service, or with a credential helper; newest first.</summary>
    public ValueList<RegistryLogin> Logins { get; init; } = [];

    /// <summary>
    /// Returns every login in the order in which nodes try them: those of <c>registry login</c>, longest path first,
    /// and then those of services, newest first. These come last because they are often tokens of finished CI jobs, and
    /// registries block addresses from which many logins fail.
    /// </summary>
    public IEnumerable<RegistryLogin> AllLogins()
    {
        IEnumerable<RegistryLogin> all = User.Length == 0 ? Logins : Logins.Append(new RegistryLogin { User = User, Password = Password });
        return all.OrderBy(static login => login.Service.Length > 0).ThenByDescending(static login => login.Repository.Length);
    }

    /// <summary>Returns whether there is no login and no setting, and so nothing to store.</summary>
    public bool IsEmpty() => User.Length == 0 && Logins.IsEmpty && Roots.Length == 0 && Mirrors.IsEmpty && !IsInsecure;

    public override string ToString() => Name;
}
