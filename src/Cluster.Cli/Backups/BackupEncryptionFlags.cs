using Cluster.Age;

namespace Cluster.Cli.Backups;

/// <summary>The flags that say how a backup file is encrypted.</summary>
internal sealed class BackupEncryptionFlags
{
    private readonly Option<string[]> _recipients = new("--recipient", "-r")
    {
        Description = "Encrypt the backup for this public key (age1…, as age-keygen prints it); can be repeated",
        Arity = ArgumentArity.OneOrMore,
    };

    private readonly Option<string> _passphrase = new(PassphraseInput.Flag)
    {
        Description = "Encrypt the backup with the passphrase in this file, or - for standard input",
    };

    private readonly Option<bool> _plain = new("--plain")
    {
        Description = "Do not encrypt the file: anyone who has it can control the cluster",
    };

    public BackupEncryptionFlags(Command command)
    {
        command.Add(_recipients);
        command.Add(_passphrase);
        command.Add(_plain);
    }

    public bool IsGiven(ParseResult flags) => CountWays(flags) > 0;

    public bool ReadsInput(ParseResult flags) => flags.GetValue(_passphrase) == "-";

    /// <returns>The recipients. Empty if the user asked for no encryption.</returns>
    public async Task<IAgeRecipient[]> FindRecipientsAsync(CliContext context, ParseResult flags, CancellationToken ct)
    {
        if (CountWays(flags) > 1)
        {
            throw new CliException($"give one of --recipient, {PassphraseInput.Flag} and --plain");
        }

        if (flags.GetValue(_plain))
        {
            return [];
        }

        if (flags.GetValue(_recipients) is { Length: > 0 } recipients)
        {
            return [.. recipients.Select(Parse)];
        }

        if (flags.GetValue(_passphrase) is { } passphrase)
        {
            return [await PassphraseInput.ReadAsync(context, passphrase, ct)];
        }

        if (context.IsInputTerminal)
        {
            return [PassphraseInput.AskForNew(context)];
        }

        throw new CliException(
            "a backup holds all keys and is encrypted, and there is no terminal to ask for a passphrase: "
                + $"give --recipient, {PassphraseInput.Flag} or --plain"
        );
    }

    private int CountWays(ParseResult flags)
    {
        bool[] ways =
        [
            flags.GetValue(_recipients) is { Length: > 0 },
            flags.GetValue(_passphrase) is not null,
            flags.GetValue(_plain),
        ];
        return ways.Count(static way => way);
    }

    /// <summary>
    /// The error echoes only values that look like a public key, because any other may be a secret key given by
    /// mistake.
    /// </summary>
    private static X25519Recipient Parse(string text) =>
        X25519Recipient.Parse(text)
        ?? throw new CliException(
            text.StartsWith("age1", StringComparison.Ordinal)
                ? $"--recipient {text} is mistyped, or is not an age-keygen public key"
                : "--recipient: a public key is expected, age1…, as age-keygen prints it"
        );
}
