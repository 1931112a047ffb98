using Cluster.Backups.Volumes;
using Cluster.Model.Volumes;

namespace Cluster.Cli.Volumes.Backups;

/// <summary>
/// <c>backup volume-job</c>: what the container of a volume's backup, restore, list or check runs. It has no socket.
/// Stored jobs name this command, so later versions must keep it.
/// </summary>
internal sealed class VolumeJobCommand : CliCommand
{
    private readonly Argument<string[]> _words;

    public VolumeJobCommand(CliContext context)
        : base(
            context,
            BackupJobs.Verb,
            "Work on a repository for one volume; only the containers of backup jobs run this"
        )
    {
        Hidden = true;
        CleansUp = true;
        _words = OneOrMore("ACTION", "The action and its arguments");
    }

    protected override Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct) =>
        new VolumeJob(Context, root: "").RunAsync(flags.GetRequiredValue(_words), ct);
}
