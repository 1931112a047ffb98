using Cluster.Api.V1;
using Cluster.Client.Volumes;
using Grpc.Core;
using BackupTags = Cluster.Model.Volumes.BackupTags;
using VolumeSnapshotNames = Cluster.Model.Volumes.VolumeSnapshotNames;

namespace Cluster.Backups.Volumes;

/// <summary>Returns one bind mount of a cluster backup to its path on a node, and lets the services that wait for it go there.</summary>
internal sealed class PathRestore(CliContext context, RepositoryClient client, VolumeNode node, string path)
{
    private const string PathTag = "path=";
    private const string FileTag = "kind=file";

    /// <summary>Returns the tags by which a snapshot is found without the record of its backup.</summary>
    public static string[] TagsOf(string path, bool isFile) =>
        isFile ? [PathTag + Uri.EscapeDataString(path), FileTag] : [PathTag + Uri.EscapeDataString(path)];

    /// <param name="backups">All backups in the repository, oldest first.</param>
    /// <param name="path">The source of the bind mount.</param>
    /// <param name="wanted">The value of <c>--backup</c>, or null.</param>
    public static VolumeBackup Choose(IReadOnlyList<VolumeBackup> backups, string path, string? wanted)
    {
        VolumeBackup[] own =
        [
            .. backups.Where(one => BackupTags.ValueOf(one.Tags, PathTag) == Uri.EscapeDataString(path)),
        ];
        VolumeBackup[] newestOfEachNode =
        [
            .. own.GroupBy(static one => one.Volume).Select(static ofNode => ofNode.Last()),
        ];
        if (own.Length == 0)
        {
            throw new CliException(
                $"the repository has no backup of {path}: a nested bind mount is part of the directory around it"
            );
        }

        if (wanted is null && newestOfEachNode.Length > 1)
        {
            IEnumerable<string> choices = newestOfEachNode.Select(static one =>
                $"{one.Volume} {BackupChoice.Describe(one)}"
            );
            throw new CliException(
                $"the repository has backups of {path} from several nodes: choose one with --backup. The newest of each: {string.Join("; ", choices)}"
            );
        }

        return BackupChoice.Of(own, own[^1].Volume, wanted, expectedId: "");
    }

    public async Task RunAsync(string? wanted, CancellationToken ct)
    {
        VolumeBackup backup = Choose(await client.ListAsync(volume: null, node.Found.NodeId, ct), path, wanted);
        await context.Error.WriteLineAsync($"restoring backup {BackupChoice.Describe(backup)} on {node.Name}");
        DownloadProgress progress = new(context, backup.Volume, backup.About.SizeBytes);
        await using (StagedRestore staged = await client.DownloadAsync(backup, node, volume: "", progress.Report, ct))
        {
            string keepAs = VolumeSnapshotNames.BeforeRestore(context.Time.GetUtcNow());
            if (await staged.DeliverAsync(path, backup.Tags.Contains(FileTag), keepAs, ct) is { Length: > 0 } kept)
            {
                await context.Error.WriteLineAsync($"The previous files are in {kept}");
            }
        }

        await context.Output.WriteLineAsync(path);
        await AdoptAsync(ct);
    }

    private async Task AdoptAsync(CancellationToken ct)
    {
        AdoptVolumeRequest request = new() { Name = path, Node = node.Found.NodeId };
        try
        {
            AdoptVolumeResponse response = await node.Daemon.Control.AdoptVolumeAsync(request, node.Daemon.Soon(ct));
            await context.Error.WriteLineAsync(
                $"The data of {string.Join(", ", response.Services)} is now in {path} on {node.Name}"
            );
        }
        catch (RpcException e) when (e.StatusCode is StatusCode.NotFound or StatusCode.FailedPrecondition)
        {
            await context.Error.WriteLineAsync(
                $"warning: the files are restored, but 'cluster volume adopt' sends no service there: {e.Status.Detail}"
            );
        }
    }
}
