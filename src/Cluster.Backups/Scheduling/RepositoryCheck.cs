using Cluster.Backups.Catalog;
using Cluster.Backups.Volumes;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.Volumes;

namespace Cluster.Backups.Scheduling;

/// <summary>
/// Tries a repository from each node that a backup needs: the managers, and the nodes with volumes. The first manager
/// creates it where there is none.
/// </summary>
internal sealed class RepositoryCheck(DaemonConnection daemon, CliContext context, BackupRepository repository)
{
    private const int MaxNodesAtOnce = 4;

    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(3);

    private readonly JobRunner _jobs = new(daemon, context);
    private readonly string _mark = daemon.NewName();

    /// <summary>Fails unless every such node that can run jobs now can write to the repository.</summary>
    public async Task RunAsync(SavedState state, CancellationToken ct)
    {
        Model.Backups.BackupScope scope = new(repository.Address, HasAllData: true);
        IReadOnlyList<SelectedVolume> volumes = await VolumeSelection.FindAsync(daemon, state, scope, ct);
        HashSet<string> withVolumes = [.. volumes.Select(static one => one.Volume.NodeId)];
        NodeRecord[] nodes =
        [
            .. state
                .Nodes.Where(node => node.Manager is not null || withVolumes.Contains(node.Id.ToString()))
                .OrderBy(static node => node.Manager is null)
                .ThenBy(static node => node.Name, StringComparer.Ordinal),
        ];
        NodeRecord[] usable = [.. nodes.Where(static node => BackupSchedule.FindObstacle(node) is null)];
        if (usable is not [{ Manager: not null } first, .. var others])
        {
            throw new CliException($"backups run as a job on a manager, but {BackupSchedule.FindObstacle(nodes[0])}");
        }

        await context.Error.WriteLineAsync(
            $"Checking {repository.Address} from {string.Join(", ", usable.Select(static node => node.Name))}"
        );
        await CheckAsync(first, BackupActions.WriteMark, first, ct);
        await Parallel.ForEachAsync(
            others,
            new ParallelOptions { MaxDegreeOfParallelism = MaxNodesAtOnce, CancellationToken = ct },
            async (node, token) => await CheckAsync(node, BackupActions.ExpectMark, first, token)
        );

        foreach (string? obstacle in nodes.Except(usable).Select(BackupSchedule.FindObstacle))
        {
            await context.Error.WriteLineAsync($"warning: one node was not checked: {obstacle}");
        }

        foreach ((SavedVolume volume, string? obstacle, _) in volumes.Where(static one => one.Obstacle is not null))
        {
            await context.Error.WriteLineAsync(
                $"warning: backups fail while {volume.Label} of {volume.Node} cannot be saved: {obstacle}"
            );
        }

        string[] copied =
        [
            .. volumes.Where(static one => one.IsUnprepared).Select(static one => one.Volume.Name).Distinct(),
        ];
        if (copied.Length > 0)
        {
            await context.Error.WriteLineAsync(
                $"warning: each backup first copies all of {string.Join(", ", copied)}, and fails once the files that "
                    + "are being written take more than 3 s to read: "
                    + "'cluster volume snapshot prepare VOLUME' prevents that"
            );
        }
    }

    private async Task CheckAsync(NodeRecord node, string markAction, NodeRecord first, CancellationToken ct)
    {
        string name = _jobs.TemporaryName("check");
        string[] arguments = repository.IsDirectory ? [markAction, _mark] : [];
        ServiceSpec job = repository.EngineJob(name, BackupActions.Check, arguments, [], Timeout);
        try
        {
            job = JobRunner.On(job, node.Id.ToString());
            await new RepositoryCreation(daemon, context, repository).RunAsync(job, ct);
        }
        catch (CliException e)
        {
            throw new CliException($"nothing was scheduled: {Explain(e.Message, node, first)}");
        }
    }

    private string Explain(string error, NodeRecord node, NodeRecord first)
    {
        const string Shared =
            "all managers and all nodes with volumes must have the same repository there, "
            + "so mount one share on each, or use S3 or SFTP";
        if (error.Contains(BackupJobLayout.NotShared, StringComparison.Ordinal))
        {
            return $"{repository.Address} is another directory on {node.Name} than on {first.Name}: {Shared}";
        }

        if (error.Contains("bind source path does not exist", StringComparison.Ordinal))
        {
            return $"the directory {repository.Address} does not exist on {node.Name}: {Shared}";
        }

        return error.Contains("wrong password", StringComparison.Ordinal)
            ? $"wrong password for the repository {repository.Address}: give its own with {Credential.Password.Flag}"
            : $"{node.Name} cannot use the repository {repository.Address}: {error}";
    }
}
