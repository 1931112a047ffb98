namespace Cluster.Cli.Csi;

/// <summary>The part of <c>volume update</c> for volumes of CSI drivers.</summary>
internal sealed class CsiUpdateFlags(Command command)
{
    public const string NoCopies = "--copies and --copies-every are for local volumes, and cannot be combined with CSI flags";

    private readonly CsiFlags _flags = new(command);

    public bool AreGiven(ParseResult flags) => _flags.FindGiven(flags) is not null;

    public async Task UpdateAsync(string name, ParseResult flags, DaemonConnection daemon, CliContext context, CancellationToken ct)
    {
        Model.Csi.CsiVolume volume = await daemon.Csi.FindAsync(name, ct) ?? throw new CliException(
            $"{_flags.FindGiven(flags)} is for volumes of CSI drivers, and {name} is not one: 'cluster volume ls --cluster' on a manager lists them");
        await new CsiVolumeActions(daemon).UpdateAsync(volume, _flags.Apply(flags, volume.Spec), ct);
        await context.Output.WriteLineAsync(name);
    }
}
