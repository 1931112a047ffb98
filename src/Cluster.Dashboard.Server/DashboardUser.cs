using System.Net;
using System.Security.Cryptography.X509Certificates;
using Cluster.Api.Errors;
using Cluster.Api.V1;
using Cluster.Model.Certificates;
using Cluster.Rpc.Server;
using Grpc.Core;

namespace Cluster.Dashboard.Server;

/// <summary>
/// A user who has proved the key of a certificate, in the TLS handshake or with a session cookie. Every call for the
/// page carries that certificate, so that the cluster authorizes it as that user.
/// </summary>
internal sealed class DashboardUser
{
    private readonly DashboardOptions _options;
    private readonly Metadata _caller;

    private DashboardUser(
        X509Certificate2 certificate,
        UserIdentity person,
        IPEndPoint remote,
        DashboardOptions options
    )
    {
        _options = options;
        _caller = DelegatedIdentity.ToHeaders(certificate, remote);
        Thumbprint = certificate.Thumbprint;
        Site = new PageSite(options.TimeProvider, Connect, Describe, person)
        {
            RunCommand = new DelegatedCommands(_caller[0], options).RunAsync,
        };
    }

    public string Thumbprint { get; }

    public PageSite Site { get; }

    /// <summary>Returns null unless it looks like a user certificate. The cluster validates it later.</summary>
    public static DashboardUser? Of(X509Certificate2? certificate, IPEndPoint remote, DashboardOptions options)
    {
        if (certificate is null || certificate.RawDataMemory.Length > DelegatedIdentity.MaxCertificateBytes)
        {
            return null;
        }

        return UserIdentity.TryRead(certificate) is { } person ? new(certificate, person, remote, options) : null;
    }

    public DelegatedConnection Connect() => new(_options.NodeSocketPath, _caller, _options.TimeProvider, _options.Ids);

    /// <summary>
    /// Returns why the cluster rejects the certificate. Null if it accepts it, or cannot respond now; the page then
    /// shows that error.
    /// </summary>
    public async Task<string?> FindDenialAsync(CancellationToken ct)
    {
        using DelegatedConnection node = Connect();
        try
        {
            await node.Managers.DescribeManagerAsync(new DescribeManagerRequest(), node.Soon(ct));
            return null;
        }
        catch (RpcException e)
        {
            return e.StatusCode is StatusCode.Unauthenticated or StatusCode.PermissionDenied ? e.Status.Detail : null;
        }
    }

    private static string? Describe(Exception e) => e is RpcException failure ? RpcErrorText.Of(failure) : null;
}
