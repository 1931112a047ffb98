using Cluster.Api.V1;
using Cluster.Model;
using Cluster.Setup;

namespace Cluster.Cli.Production;

/// <summary>Guards <c>node init --production</c> against an older daemon, which would ignore the setting.</summary>
internal static class ProductionSupport
{
    public static async Task RequireAsync(DaemonConnection daemon, CancellationToken ct)
    {
        GetNodeStatusResponse status = await daemon.CallAsync(() =>
            daemon.Node.GetStatusAsync(new GetNodeStatusRequest(), daemon.Soon(ct))
        );
        if (PackageVersion.Parse(status.DaemonVersion) is { FeatureLevel: < FeatureLevels.Fourth })
        {
            throw new CliException($"--production: clusterd {status.DaemonVersion} is too old for it: upgrade it");
        }
    }
}
