using System.Text;
using Cluster.Age;

namespace Cluster.Cli.Backups;

/// <summary>
/// Reads a backup's passphrase from a file or a prompt. It is never an argument, which other users could see and the
/// shell history would keep.
/// </summary>
internal static class PassphraseInput
{
    public const string Flag = "--passphrase-file";

    private const int MaxBytes = 4096;

    public static async Task<Passphrase> ReadAsync(CliContext context, string path, CancellationToken ct) =>
        OfFile(path, await InputFile.ReadTextAsync(context, path, MaxBytes, ct));

    /// <summary>
    /// Returns every passphrase that the file may mean. Earlier versions read any bytes as UTF-8, including a byte
    /// order mark, and their backups must still open.
    /// </summary>
    public static async Task<IReadOnlyList<Passphrase>> ReadAllAsync(CliContext context, string path, CancellationToken ct)
    {
        byte[] content = await InputFile.ReadAsync(context, path, MaxBytes, ct);
        string before = Encoding.UTF8.GetString(content);
        return TextFileDecoder.TryDecode(content, out string? text, out _) && text != before
            ? [OfFile(path, text), OfFile(path, before)]
            : [OfFile(path, before)];
    }

    private static Passphrase OfFile(string path, string text)
    {
        string line = text.EndsWith('\n') ? text[..^1].TrimEnd('\r') : text;
        if (line.Contains('\n', StringComparison.Ordinal)) throw new CliException($"{Flag} {path}: expected a single line with the passphrase");
        return Of(line);
    }

    public static Passphrase Ask(CliContext context, string question) => Of(context.ReadSecret(question) ?? "");

    public static Passphrase AskForNew(CliContext context)
    {
        string? first = context.ReadSecret("Passphrase for the backup: ");
        if (first != context.ReadSecret("Confirm the passphrase: ")) throw new CliException("the passphrases do not match: nothing was written");
        return Of(first ?? "");
    }

    private static Passphrase Of(string text) => text.Length > 0 ? new Passphrase(text) : throw new CliException("the passphrase is empty");
}
