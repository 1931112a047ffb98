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

    private const int MaxUser = 256, MaxMirrors = 8;

    public static ClusterError? Validate(Registry registry) => User(registry) ?? Roots(registry) ?? Mirrors(registry);

    private static ClusterError? User(Registry registry)
    {
        if (registry.User.Length == 0)
        {
            return registry.Password.Length > 0 ? ClusterError.Invalid($"registry {registry.Name}: there is a password, but no user")
                : registry.Roots.Length == 0 && registry.Mirrors.IsEmpty && !registry.IsInsecure
                    ? ClusterError.Invalid($"registry {registry.Name}: give a user, a CA certificate or a mirror")
                : null;
        }

        if (registry.User.Length > MaxUser || registry.User.Any(c => c == ':' || char.IsControl(c)))
            return ClusterError.Invalid($"registry {registry.Name}: the user has at most {MaxUser} characters, none of them a colon");
        return registry.Password.Length is 0 or > MaxPassword
            ? ClusterError.Invalid($"registry {registry.Name}: the password of {registry.User} has 1 to {MaxPassword} characters")
            : null;
    }

    private static ClusterError? Mirrors(Registry registry)
    {
        string? wrong = registry.Mirrors.FirstOrDefault(
            mirror => RegistryName.Parse(mirror) is not { IsOk: true, Value: var name } || name != mirror || name == registry.Name);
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
