using Cluster.Age;
using Cluster.Api.V1;
using Grpc.Core;

namespace Cluster.Cli.Backups;

/// <summary>
/// <c>backup create</c>: writes all acknowledged state to one file, atomically, and encrypts it before it reaches the
/// disk.
/// </summary>
internal sealed class BackupCreateCommand : CliCommand
{
    private readonly Option<string[]> _recipients;
    private readonly Option<string> _passphrase;
    private readonly Option<bool> _plain;
    private readonly Argument<string> _file;

    public BackupCreateCommand(CliContext context)
        : base(
            context,
            "create",
            "Save the whole cluster state, with all keys and secrets, to a file (run it on a manager). The file is encrypted in the age format, by "
            + "default with a passphrase that you enter")
    {
        _recipients = Texts(
            "--recipient", "Encrypt the backup for this public key (age1…, as age-keygen prints it); can be repeated", "-r");
        _passphrase = Text(PassphraseInput.Flag, "Encrypt the backup with the passphrase in this file, or - for standard input");
        _plain = Switch("--plain", "Do not encrypt the file: anyone who has it can control the cluster");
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
        IAgeRecipient[] recipients = await FindRecipientsAsync(flags, ct);
        if (isOutput)
        {
            await using Stream output = Context.OpenOutput();
            await WriteAsync(output);
            return;
        }

        await WholeFile.WriteAsync(path, replaces: false, WholeFile.Private, WriteAsync);
        await Output.WriteLineAsync(path);

        async Task WriteAsync(Stream file)
        {
            using AgeWriter? encrypted = recipients.Length > 0 ? new AgeWriter(file, recipients) : null;
            using BackupCheck check = new(path);
            using AsyncServerStreamingCall<CreateBackupResponse> call = daemon.Control.CreateBackup(new CreateBackupRequest(), cancellationToken: ct);
            while (await NextAsync(call, daemon, ct))
            {
                ReadOnlySpan<byte> part = call.ResponseStream.Current.Data.Span;
                check.Add(part);
                if (encrypted is null) file.Write(part);
                else encrypted.Write(part);
            }

            check.End();
            encrypted?.Finish();
        }
    }

    /// <returns>The recipients. Empty if the user asked for no encryption.</returns>
    private async Task<IAgeRecipient[]> FindRecipientsAsync(ParseResult flags, CancellationToken ct)
    {
        string[] recipients = flags.GetValue(_recipients) ?? [];
        string? passphrase = flags.GetValue(_passphrase);
        bool isPlain = flags.GetValue(_plain);
        if (new[] { recipients.Length > 0, passphrase is not null, isPlain }.Count(way => way) > 1)
            throw new CliException($"give one of --recipient, {PassphraseInput.Flag} and --plain");
        if (isPlain) return [];
        if (recipients.Length > 0) return [.. recipients.Select(Parse)];
        if (passphrase is not null) return [await PassphraseInput.ReadAsync(Context, passphrase, ct)];
        if (Context.IsInputTerminal) return [PassphraseInput.AskForNew(Context)];
        throw new CliException(
            "a backup holds all keys and is encrypted, and there is no terminal to ask for a passphrase: "
            + $"give --recipient, {PassphraseInput.Flag} or --plain");
    }

    /// <summary>
    /// The error echoes only values that look like a public key, because any other may be a secret key given by
    /// mistake.
    /// </summary>
    private static X25519Recipient Parse(string text) => X25519Recipient.Parse(text) ?? throw new CliException(
        text.StartsWith("age1", StringComparison.Ordinal)
            ? $"--recipient {text} is mistyped, or is not an age-keygen public key"
            : "--recipient: a public key is expected, age1…, as age-keygen prints it");

    private static async Task<bool> NextAsync(AsyncServerStreamingCall<CreateBackupResponse> call, DaemonConnection daemon, CancellationToken ct)
    {
        try
        {
            return await call.ResponseStream.MoveNext(ct);
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.Unavailable)
        {
            throw daemon.Explain(e);
        }
    }
}
