using System.Security.Cryptography.X509Certificates;

namespace Cluster.Model.Certificates;

/// <summary>Why a client does not accept a server as a manager of its cluster.</summary>
/// <param name="Reason">What is wrong with the server's certificate.</param>
/// <param name="IsAboutTime">Whether the client's time is outside the validity period, which suggests a wrong clock.</param>
public sealed record ManagerDistrust(string Reason, bool IsAboutTime)
{
    public string Message => $"the manager that responded is not trusted: {Reason}";

    internal static ManagerDistrust OutsideValidity(X509Certificate2 certificate, DateTime utcNow) =>
        new(
            $"its certificate is valid from {certificate.NotBefore.ToUniversalTime():u} to {certificate.NotAfter.ToUniversalTime():u}, "
                + $"but this machine's time is {utcNow:u}: check the clocks of both machines ('timedatectl')",
            IsAboutTime: true
        );
}
