using Cluster.Api.V1;
using Cluster.Model.Backups;
using Cluster.Model.Objects;
using Cluster.Model.Validation;
using Grpc.Core;
using ServiceSpec = Cluster.Model.Specs.ServiceSpec;

namespace Cluster.Backups.Volumes;

/// <summary>How a member of a team asks for the backup jobs of a volume, according to the managers.</summary>
/// <param name="Stack">The stack for which the jobs run.</param>
/// <param name="Volume">May be empty.</param>
/// <param name="ClusterJob">The cluster's scheduled backup without its credentials, or null.</param>
internal sealed record TeamAccess(string Stack, string Volume, ServiceRecord? ClusterJob)
{
    /// <summary>Returns null for a caller without a scope.</summary>
    public static async Task<TeamAccess?> ReadAsync(DaemonConnection daemon, string volume, CancellationToken ct)
    {
        try
        {
            DescribeTeamBackupsResponse response = await daemon.CallAsync(() =>
                daemon.Control.DescribeTeamBackupsAsync(new() { Volume = volume }, daemon.Soon(ct))
            );
            return response.Stack.Length == 0 ? null : new(response.Stack, volume, response.ClusterJob?.ToModel());
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.Unimplemented)
        {
            // A manager of an earlier release, which denies these jobs to teams.
            return null;
        }
    }

    public string NameOf(string name) =>
        name.StartsWith($"{Stack}_", StringComparison.Ordinal)
            ? name
            : TextRules.Truncate($"{Stack}_{name}", SpecLimits.MaxName).TrimEnd('\u2026', '-', '_');

    /// <param name="isShared">Whether the managers are to add the cluster's repository.</param>
    public ServiceSpec Mark(ServiceSpec job, bool isShared)
    {
        Model.Specs.Labels labels = job.Labels.With(BackupLabels.Stack, Stack);
        return job with
        {
            Name = NameOf(job.Name),
            Labels = isShared ? labels.With(BackupLabels.SharedFor, Volume) : labels,
        };
    }
}
