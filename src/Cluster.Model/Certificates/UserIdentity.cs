using System.Security.Cryptography.X509Certificates;

namespace Cluster.Model.Certificates;

/// <summary>The permissions of a user certificate. Each role includes the roles before it.</summary>
public enum UserRole
{
    /// <summary>May read.</summary>
    Reader,

    /// <summary>May change workloads.</summary>
    Operator,

    /// <summary>May change access rights and read keys.</summary>
    Administrator,
}

/// <summary>
/// The identity in a user certificate: CN is the name, OU the role, O the cluster id. Reading it does not authenticate
/// the user: <see cref="ClusterTrust"/> verifies the chain.
/// </summary>
public sealed record UserIdentity(ClusterId ClusterId, string Name, UserRole Role)
{
    public const int MaxNameLength = 64;

    private const string ReaderUnit = "cluster-reader";
    private const string OperatorUnit = "cluster-operator";
    private const string AdministratorUnit = "cluster-administrator";
    private const string ScopedReaderUnit = "cluster-scoped-reader";
    private const string ScopedOperatorUnit = "cluster-scoped-operator";

    /// <summary>
    /// Whether the certificate is limited to the scope in its record. It has an OU of its own, so that it is worthless
    /// without that record, and to earlier releases. An administrator cannot be scoped.
    /// </summary>
    public bool IsScoped { get; init; }

    /// <summary>Returns null if the name is valid.</summary>
    public static ClusterError? CheckName(string name) =>
        name.Length is > 0 and <= MaxNameLength && name.All(c => char.IsAsciiLetterOrDigit(c) || c is '.' or '_' or '-' or '@')
            && char.IsAsciiLetterOrDigit(name[0])
            ? null
            : ClusterError.Invalid(
                $"name: '{name}' is not a valid user name; you can use 1-{MaxNameLength} letters, digits, '.', '_', '-' and '@', "
                    + "beginning with a letter or digit");

    /// <summary>Like <see cref="CheckName"/>, but also accepts the names that only a provider's users get.</summary>
    public static ClusterError? CheckAnyName(string name) => Login.LoginNames.IsOfProvider(name) ? null : CheckName(name);

    /// <summary>The certificate's OU.</summary>
    public string Unit => Role switch
    {
        UserRole.Reader => IsScoped ? ScopedReaderUnit : ReaderUnit,
        _ when IsScoped => ScopedOperatorUnit,
        UserRole.Administrator => AdministratorUnit,
        _ => OperatorUnit,
    };

    public X500DistinguishedName ToSubject() => CertificateSubject.Of(ClusterId, Unit, Name);

    /// <summary>
    /// Returns null if this is not a user certificate: a subject field is missing, duplicated or malformed.
    /// </summary>
    public static UserIdentity? TryRead(X509Certificate2 certificate)
    {
        if (CertificateSubject.TryRead(certificate) is not { } subject) return null;
        UserRole? role = subject.Unit switch
        {
            AdministratorUnit => UserRole.Administrator,
            OperatorUnit or ScopedOperatorUnit => UserRole.Operator,
            ReaderUnit or ScopedReaderUnit => UserRole.Reader,
            _ => null,
        };
        if (role is null || CheckAnyName(subject.Name) is not null) return null;
        return new UserIdentity(subject.ClusterId, subject.Name, role.Value) { IsScoped = subject.Unit is ScopedOperatorUnit or ScopedReaderUnit };
    }
}
