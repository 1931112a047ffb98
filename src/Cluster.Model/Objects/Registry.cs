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

    /// <summary>Empty for anonymous access.</summary>
    public string User { get; init; } = "";

    public string Password { get; init; } = "";

    /// <summary>CA certificates in PEM that are trusted for the registry, in addition to the system's.</summary>
    public string Roots { get; init; } = "";

    /// <summary>The names of registries that mirror this one. They are tried first, in this order.</summary>
    public ValueList<string> Mirrors { get; init; } = [];

    /// <summary>Nodes use plain HTTP when the registry has no HTTPS.</summary>
    public bool IsInsecure { get; init; }

    public override string ToString() => Name;
}
