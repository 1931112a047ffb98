using System.Security.Cryptography;
using System.Text;
using Cluster.Model.Parsing;

namespace Cluster.Model.Objects;

/// <summary>A login for the repositories at and below a path of a registry. Never printed.</summary>
public sealed record RegistryLogin
{
    /// <summary>Access without credentials.</summary>
    public static readonly RegistryLogin Anonymous = new();

    /// <summary>Such as <c>team</c> or <c>team/web</c>. Empty for the whole registry.</summary>
    public string Repository { get; init; } = "";

    /// <summary>With a credential helper, this and the password are never stored.</summary>
    public string User { get; init; } = "";

    public string Password { get; init; } = "";

    /// <summary>The NAME of the program <c>docker-credential-NAME</c> that supplies user and password.</summary>
    public string CredentialHelper { get; init; } = "";

    /// <summary>The service that a Docker client sent the login with. Empty for <c>registry login</c>.</summary>
    public string Service { get; init; } = "";

    /// <summary>Identifies the credentials without containing them.</summary>
    public string Fingerprint() =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{User}:{Password}")));

    public bool AppliesTo(string repository) => RepositoryPrefix.Covers(Repository, repository);

    /// <summary>Returns whether this is a newer version of the other login, so that only one is kept.</summary>
    public bool Replaces(RegistryLogin other) => Repository == other.Repository && Service == other.Service;

    public override string ToString() => "***";
}
