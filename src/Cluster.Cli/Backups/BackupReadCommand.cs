using Cluster.Age;
using Cluster.Backups;

namespace Cluster.Cli.Backups;

/// <summary>The base of commands that read a backup's plaintext, with the flags that decrypt it.</summary>
internal abstract class BackupReadCommand : CliCommand
{
    private const int MaxIdentityBytes = 64 << 10;

    private readonly Option<string> _identity;
    private readonly Option<string> _passphrase;
    private readonly Argument<string> _file;

    protected BackupReadCommand(CliContext context, string name, string description, bool isFileOptional = false)
        : base(context, name, description)
    {
        _identity = Text("--age-key-file", "File with a recipient's secret key, as age-keygen writes it", "--identity");
        _passphrase = Text(PassphraseInput.Flag, "File with the passphrase, or - for standard input (default: prompt for it)");
        _file = One("FILE", "Backup file");
        if (isFileOptional) _file.Arity = ArgumentArity.ZeroOrOne;
    }

    /// <summary>Whether the command line has a file, or a flag that decrypts one.</summary>
    protected bool NamesFile(ParseResult flags) => (flags.GetValue(_file) ?? flags.GetValue(_identity) ?? flags.GetValue(_passphrase)) is not null;

    protected async Task<BackupFile> OpenAsync(ParseResult flags, CancellationToken ct)
    {
        string path = flags.GetValue(_file) ?? throw new CliException("name a backup file, or a repository with --from");
        string? identity = flags.GetValue(_identity), passphrase = flags.GetValue(_passphrase);
        BackupFile backup = new(path);
        switch (backup.Header)
        {
            // A user who gives a passphrase expects the file to come from another holder of it.
            case null when identity is not null || passphrase is not null:
                throw new CliException($"{path} is not encrypted: if you expect that, leave out --age-key-file and {PassphraseInput.Flag}");
            case null:
                return backup;
            case { HasPassphrase: true } when identity is not null:
                throw new CliException($"{path} is encrypted with a passphrase: leave out --age-key-file");
            case { HasPassphrase: true }:
                bool isRight = backup.Unlock(await FindPassphrasesAsync(path, passphrase, ct));
                return isRight ? backup : throw new CliException($"incorrect passphrase for {path}");
            default:
                if (identity is null || passphrase is not null)
                    throw new CliException(
                        $"{path} is encrypted for recipients: give --age-key-file FILE with a recipient's secret key, and no passphrase");
                bool isRecipient = backup.Unlock(await ReadIdentitiesAsync(identity, ct));
                return isRecipient ? backup : throw new CliException($"{path} is not encrypted for any key in {identity}");
        }
    }

    private async Task<IReadOnlyList<Passphrase>> FindPassphrasesAsync(string path, string? file, CancellationToken ct)
    {
        if (file is not null) return await PassphraseInput.ReadAllAsync(Context, file, ct);
        return Context.IsInputTerminal
            ? [PassphraseInput.Ask(Context, $"Passphrase for {path}: ")]
            : throw new CliException($"{path} is encrypted with a passphrase, and there is no terminal to prompt on: give {PassphraseInput.Flag}");
    }

    private async Task<List<X25519Identity>> ReadIdentitiesAsync(string path, CancellationToken ct)
    {
        string text = await InputFile.ReadTextAsync(Context, path, MaxIdentityBytes, ct);
        IEnumerable<string> keys = TextFileDecoder.Lines(text).Select(static line => line.Trim()).Where(line => line.Length > 0 && line[0] != '#');
        List<X25519Identity> identities = [.. keys.Select(key => X25519Identity.Parse(key) ?? throw NoIdentities(path))];
        return identities.Count > 0 ? identities : throw NoIdentities(path);
    }

    private static CliException NoIdentities(string path) =>
        new($"--age-key-file {path}: lines with AGE-SECRET-KEY-1… are expected, as age-keygen writes them");
}
