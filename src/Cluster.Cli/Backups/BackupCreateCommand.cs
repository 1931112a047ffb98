using Cluster.Age;
using Cluster.Backups;

namespace Cluster.Cli.Backups;

/// <summary>
/// <c>backup create</c>: writes all acknowledged state to one file, atomically, and encrypts it before it reaches the
/// disk.
/// </summary>
internal sealed class BackupCreateCommand : CliCommand
{
    private const string WithoutData = "note: this file contains no volumes and no images: 'cluster backup schedule' also backs up those";

    private readonly BackupEncryptionFlags _encryption;
    private readonly Argument<string> _file;

    public BackupCreateCommand(CliContext context)
        : base(
            context,
            "create",
            "Save the cluster state, with all keys and secrets but without volumes, to a file (run it on a manager). The file is encrypted "
            + "in the age format, by default with a passphrase that you enter")
    {
        _encryption = new BackupEncryptionFlags(this);
        Add(UnsupportedFlag.Create("--schedule", "'cluster backup schedule --to REPOSITORY --schedule CRON' backs up the cluster regularly"));
        _file = One("FILE", "File to write, which must not exist yet, or - for standard output");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        string path = flags.GetRequiredValue(_file);
        bool isOutput = path == "-";
        if (isOutput && Context.IsOutputTerminal)
            throw new CliException("cannot write a backup to a terminal: name a file, or redirect standard output");
        if (!isOutput && File.Exists(path)) throw new CliException($"{path} already exists: choose another name");
        IAgeRecipient[] recipients = await _encryption.FindRecipientsAsync(Context, flags, ct);
        if (isOutput)
        {
            await using Stream output = Context.OpenOutput();
            await WriteAsync(output);
            return;
        }

        await WholeFile.WriteAsync(path, replaces: false, WholeFile.Private, WriteAsync);
        await Output.WriteLineAsync(path);
        await Output.FlushAsync(ct);

        // cron mails whatever a command prints.
        if (Context.IsTerminal) await Context.Error.WriteLineAsync(WithoutData);

        Task WriteAsync(Stream file) => BackupDownload.WriteAsync(daemon, recipients, path, file, ct);
    }
}
