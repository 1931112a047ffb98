using Cluster.Api.V1;
using Cluster.Backups;
using Cluster.Backups.Catalog;
using Cluster.Backups.Restoring;
using Cluster.Cli.Backups.Restoring;
using Cluster.Cli.Nodes;

namespace Cluster.Cli.Backups;

/// <summary>
/// <c>backup restore</c>: makes this machine the cluster's only manager, with the state from the backup.
/// </summary>
internal sealed class BackupRestoreCommand : BackupReadCommand
{
    private readonly RestoreResult _result = new();
    private readonly RestoreFlags _repository = new();
    private readonly Option<string> _name;
    private readonly Option<string> _advertise;
    private readonly Option<string> _listen;
    private readonly Option<string> _dataPath;
    private readonly Option<bool> _revoke;

    public BackupRestoreCommand(CliContext context)
        : base(context, "restore", "Restore a cluster, with this machine as its only manager: its state from a file, "
            + "or everything from a repository, on new machines", isFileOptional: true)
    {
        CleansUp = true;
        _name = Text("--name", "Name of this node in the cluster (default: its host name); it must be unique");
        _advertise = Text(
            "--advertise-addr",
            "Address or network device at which other nodes reach this one, as ADDRESS[:PORT] (default: detected, with the listen port)");
        _listen = Text("--listen-addr", "Address or network device to listen on, as ADDRESS[:PORT] (default: 0.0.0.0:2377)");
        _dataPath = Text("--data-path-addr", NodeInitCommand.DataPathHelp);
        _revoke = Switch("--revoke-identities", RestoredIdentities.FlagHelp);
        foreach (Option option in _repository.Options) Add(option);
        FormatsResult("{{.ID}} {{json .Volumes}}", () => RestoreJson.Of(_result));
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        RestoreRequest settings = new()
        {
            Name = flags.GetValue(_name) ?? "",
            AdvertiseAddress = flags.GetValue(_advertise) ?? "",
            ListenAddress = flags.GetValue(_listen) ?? "",
            DataPathAddress = flags.GetValue(_dataPath) ?? "",
        };
        bool? revokes = flags.GetResult(_revoke) is { Implicit: false } ? flags.GetValue(_revoke) : null;
        if (await _repository.ReadAsync(Context, flags, settings, ct) is { } options)
        {
            if (NamesFile(flags))
                throw new CliException($"--from takes {Credential.Password.Flag}, but no FILE, --age-key-file or {PassphraseInput.Flag}");
            using LocalRepository repository = new(Context, options.Address, options.Address, options.Credentials);
            await new ClusterRestore(daemon, Context, options with { RevokesIdentities = revokes }, repository, _result).RunAsync(ct);
            if (!options.IsDryRun) await Alerts.PausedReceivers.WarnAfterRestoreAsync(daemon, Context.Error, ct);
            return;
        }

        BackupFile backup = await OpenAsync(flags, ct);
        Api.Storage.SnapshotHeader header = backup.Check(ct);
        _result.ClusterId = header.ClusterId;
        _result.TakenAt = BackupInspectCommand.TakenAt(header);
        settings.RevokeIdentities = await RestoredIdentities.DecideAsync(Context, revokes, ct);
        await using Stream content = backup.OpenContent();
        string address = await StateUpload.SendAsync(daemon, settings, content, Context, ct);
        await Context.Error.WriteLineAsync(StateUpload.AdviceFor(address));
        await Alerts.PausedReceivers.WarnAfterRestoreAsync(daemon, Context.Error, ct);
    }
}
