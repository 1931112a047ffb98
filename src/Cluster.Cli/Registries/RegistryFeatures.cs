using Cluster.Api.V1;
using Cluster.Model;

namespace Cluster.Cli.Registries;

/// <summary>Guards the parts of the registry commands that older managers would misread.</summary>
internal static class RegistryFeatures
{
    /// <summary>An older manager ignores a path, and would replace or remove the whole registry's login.</summary>
    /// <param name="daemon">The connection.</param>
    /// <param name="refusal">The start of the error, as for <see cref="FeatureLevels.TooLow"/>.</param>
    /// <param name="ct">Cancels the call.</param>
    public static async Task RequireAsync(DaemonConnection daemon, string refusal, CancellationToken ct)
    {
        GetClusterResponse response = await daemon.CallAsync(() =>
            daemon.Control.GetClusterAsync(new GetClusterRequest(), daemon.Soon(ct))
        );
        if (response.Cluster.FeatureLevel < FeatureLevels.Third)
        {
            throw new CliException(FeatureLevels.TooLow(refusal).Message);
        }
    }
}
