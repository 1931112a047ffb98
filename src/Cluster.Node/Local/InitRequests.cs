using Cluster.Api.Codec;
using Cluster.Api.V1;
using Cluster.Node.Lifecycle;

namespace Cluster.Node.Local;

internal static class InitRequests
{
    public static Result<InitSettings> Read(InitRequest request)
    {
        try
        {
            return new InitSettings(
                request.Name.Length > 0 ? request.Name : Environment.MachineName,
                request.AdvertiseAddress,
                request.ListenAddress,
                request.Availability.ToModelOrActive("availability"),
                request.Spec?.ToModel() ?? new())
            {
                DataPathAddress = request.DataPathAddress,
                Root = request.RootCertificateDer.IsEmpty
                    ? null
                    : new RootAuthority(request.RootCertificateDer.ToModel(), request.RootKeyPkcs8.ToModel()),
            };
        }
        catch (CodecException e)
        {
            return ClusterError.Invalid(e.Message);
        }
    }
}
