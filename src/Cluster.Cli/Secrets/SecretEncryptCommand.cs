using Cluster.Age;
using Cluster.Model.Validation;

namespace Cluster.Cli.Secrets;

/// <summary><c>secret encrypt</c>: encrypts on this machine, and prints an armored age file.</summary>
internal sealed class SecretEncryptCommand : CliCommand
{
    private readonly Option<string[]> _recipients;
    private readonly Option<string> _stack;
    private readonly Argument<string?> _file;

    public SecretEncryptCommand(CliContext context)
        : base(context, "encrypt", "Encrypt a file so that only the cluster can read it, and print the result")
    {
        _recipients = Texts(
            "--recipient",
            "Encrypt to this age recipient, without asking a cluster for its own; can be repeated",
            "-r"
        );
        _stack = Text("--stack", "Encrypt for this stack only; identities with a scope need that");
        _file = Added(
            new Argument<string?>("FILE")
            {
                Description = "File path, or - for standard input (default)",
                Arity = ArgumentArity.ZeroOrOne,
            }
        );
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        string[] keys = flags.GetValue(_recipients) ?? [];
        string? stack = flags.GetValue(_stack);
        if (keys.Length == 0 || stack is not null)
        {
            keys = [.. keys, (await SecretRecipientCommand.ReadAsync(Context, daemon, stack, ct)).Recipients[0]];
        }

        X25519Recipient[] recipients = [.. keys.Distinct(StringComparer.Ordinal).Select(Parse)];
        if (recipients.Length > AgeFile.MaxRecipients)
        {
            throw new CliException($"--recipient: at most {AgeFile.MaxRecipients} recipients are allowed");
        }

        string path = flags.GetValue(_file) ?? "-";
        byte[] content = await InputFile.ReadAsync(Context, path, SecretSpecValidator.MaxSecretBytes, ct);
        if (content.Length == 0)
        {
            throw new CliException("the input is empty, and a secret cannot be");
        }

        await Output.WriteAsync(AgeFile.Encrypt(content, recipients));
    }

    /// <summary>The error does not repeat the text, which may be a private key that was given by mistake.</summary>
    private static X25519Recipient Parse(string key) =>
        X25519Recipient.Parse(key.Trim())
        ?? throw new CliException(
            "--recipient is not a public age key: 'cluster secret recipient' prints one, age1..."
        );
}
