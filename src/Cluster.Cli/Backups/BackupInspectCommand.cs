using System.Globalization;
using Cluster.Api.Storage;
using Cluster.Backups;
using Cluster.Model.Time;

namespace Cluster.Cli.Backups;

/// <summary><c>backup inspect</c>: verifies a whole backup and describes its contents. Needs no cluster.</summary>
internal sealed class BackupInspectCommand : BackupReadCommand
{
    private readonly Option<string> _format;

    public BackupInspectCommand(CliContext context)
        : base(context, "inspect", "Check a backup and show which cluster it belongs to") =>
        _format = Text("--format", "json, or a TEMPLATE such as '{{.Cluster}} {{.Taken}}'", "-f");

    public static ClusterTime TakenAt(SnapshotHeader header) => new(header.TakenTicks > 0 ? header.TakenTicks : header.ClusterTimeTicks);

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        BackupFile backup = await OpenAsync(flags, ct);
        SnapshotHeader header = backup.Check(ct);
        JsonObject json = new()
        {
            ["Cluster"] = header.ClusterId,
            ["Taken"] = HumanText.Rfc3339(TakenAt(header)),
            ["Version"] = header.Version,
            ["Incarnation"] = header.Incarnation,
            ["Rows"] = header.Rows,
            ["Bytes"] = backup.Bytes,
            ["Encrypted"] = backup.Header is not null,
            ["Format"] = header.Format,
        };
        if (ObjectFormat.Render(flags.GetValue(_format), json) is { } text)
        {
            await Output.WriteLineAsync(text);
            return;
        }

        foreach ((string key, JsonNode? value) in json)
            await Output.WriteLineAsync(string.Create(CultureInfo.InvariantCulture, $"{key + ":",-13}{value}"));
    }
}
