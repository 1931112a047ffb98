using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Model.Validation;

namespace Cluster.Cli.Secrets;

/// <summary>Reads the content of a secret or config from a file or standard input.</summary>
internal static class SecretInput
{
    public static async Task<byte[]> ReadAsync(
        CliContext context,
        DaemonConnection daemon,
        SecretKind kind,
        string path,
        bool isEncrypted,
        CancellationToken ct
    )
    {
        int maxBytes = isEncrypted ? SecretSpecValidator.MaxEncryptedBytes : SecretSpecValidator.MaxBytes(kind);
        byte[] content = await InputFile.ReadAsync(context, path, maxBytes, ct);
        if (isEncrypted)
        {
            // An older manager would only say that the secret is empty.
            await SecretRecipientCommand.ReadAsync(context, daemon, stack: null, ct);
        }
        else if (kind == SecretKind.Secret && SecretSpec.IsAgeFile(content))
        {
            await context.Error.WriteLineAsync(
                "warning: this is an age file, which containers get as it is: give --encrypted to have it decrypted"
            );
        }

        return content;
    }
}
