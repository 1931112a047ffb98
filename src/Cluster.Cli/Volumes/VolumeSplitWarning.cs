using Cluster.Model.Specs;

namespace Cluster.Cli.Volumes;

/// <summary>Warns on standard error that several replicas split the data of a local volume.</summary>
internal static class VolumeSplitWarning
{
    public static async Task WriteAsync(
        DaemonConnection daemon,
        CliContext context,
        IEnumerable<ServiceSpec> specs,
        CancellationToken ct
    )
    {
        foreach (string warning in await VolumeSplitCheck.WarningsAsync(daemon, specs, ct))
        {
            await context.Error.WriteLineAsync($"warning: {warning}");
        }
    }
}
