using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Cluster.Model.Objects;
using Cluster.Model.Parsing;

namespace Cluster.Model.Validation;

/// <summary>Validates a registry's settings in isolation.</summary>
public static class RegistryValidator
{
    /// <summary>Some registries use a whole key file as the password.</summary>
    public const int MaxPassword = 16 * 1024;

    public const int MaxRoots = 64 * 1024;

    private const int MaxUser = 256, MaxMirrors = 8, MaxName = 64, MaxService = 256;

    public static ClusterError? Validate(Registry registry) => User(registry) ?? Logins(registry) ?? Roots(registry) ?? Mirrors(registry);

    /// <summary>Validates a user and password, which may also come from a credential helper.</summary>
    public static ClusterError? Credentials(string registry, string user, string password)
    {
        if (user.Length == 0)
            return ClusterError.Invalid($"registry {registry}: {(password.Length > 0 ? "there is a password, but no user" : "give a user")}");
        if (user.Length > MaxUser || user.Any(c => c == ':' || char.IsControl(c)))
            return ClusterError.Invalid($"registry {registry}: the user has at most {MaxUser} characters, none of them a colon");
        return password.Length is 0 or > MaxPassword
            ? ClusterError.Invalid($"registry {registry}: the password of {user} has 1 to {MaxPassword} characters")
            : null;
    }

    /// <summary>A helper is only a name, so that managers run nothing but the helpers that are installed on them.</summary>
    public static ClusterError? CredentialHelper(string name)
    {
        const string prefix = "docker-credential-";
        if (name.StartsWith(prefix, StringComparison.Ordinal))
            return ClusterError.Invalid($"credential helper '{name}': leave out '{prefix}'");
        bool isName = name.Length is > 0 and <= MaxName && name.All(c => char.IsAsciiLetterOrDigit(c) || c is '.' or '_' or '-');
        return isName ? null : ClusterError.Invalid(
            $"credential helper '{name}': give the NAME of a program {prefix}NAME on the managers' PATH, such as ecr-login "
                + $"(allowed: letters, digits, _ . -, at most {MaxName})");
    }

    private static ClusterError? User(Registry registry)
    {
        if (registry.User.Length > 0 || registry.Password.Length > 0) return Credentials(registry.Name, registry.User, registry.Password);
        return registry.IsEmpty() ? ClusterError.Invalid($"registry {registry.Name}: give a user, a CA certificate or a mirror") : null;
    }

    private static ClusterError? Logins(Registry registry) =>
        registry.Logins.Select(login => Login(registry.Name, login)).FirstOrDefault(error => error is not null);

    private static ClusterError? Login(string registry, RegistryLogin login)
    {
        if (!RepositoryPrefix.IsPath(login.Repository))
            return ClusterError.Invalid($"registry {registry}: '{login.Repository}' is not a repository path, such as team or team/web");
        if (login.Service.Length > MaxService || login.Service.Any(char.IsControl))
            return ClusterError.Invalid($"registry {registry}: the service's name has at most {MaxService} printable characters");
        if (login.Service.Length > 0 && login.Repository.Length == 0)
            return ClusterError.Invalid($"registry {registry}: the login of a service needs the repository of its image");
        if (login.CredentialHelper.Length == 0) return Credentials(registry, login.User, login.Password);
        if (login.User.Length > 0 || login.Password.Length > 0 || login.Service.Length > 0)
            return ClusterError.Invalid($"registry {registry}: a credential helper cannot be combined with a user, password or service");
        return CredentialHelper(login.CredentialHelper);
    }

    private static ClusterError? Mirrors(Registry registry)
    {
        string? wrong = registry.Mirrors.FirstOrDefault(mirror =>
            RepositoryPrefix.ParseMirror(mirror) is not { IsOk: true, Value: var place } || $"{place}" != mirror || mirror == registry.Name);
        if (wrong is not null) return ClusterError.Invalid($"registry {registry.Name}: '{wrong}' is not the name of another registry");
        return registry.Mirrors.Count <= MaxMirrors ? null : ClusterError.Invalid($"registry {registry.Name}: more than {MaxMirrors} mirrors");
    }

    private static ClusterError? Roots(Registry registry)
    {
        if (registry.Roots.Length == 0) return null;
        try
        {
            X509Certificate2Collection roots = [];
            if (registry.Roots.Length <= MaxRoots) roots.ImportFromPem(registry.Roots);
            if (roots.Count > 0) return null;
        }
        catch (CryptographicException)
        {
            // The error is reported below.
        }

        return ClusterError.Invalid(registry.Roots.Length > MaxRoots
            ? $"registry {registry.Name}: the CA certificates have more than {MaxRoots} characters"
            : $"registry {registry.Name}: the CA file has no PEM certificate (-----BEGIN CERTIFICATE-----)");
    }
}
