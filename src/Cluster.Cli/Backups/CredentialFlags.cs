using Cluster.Backups.Catalog;

namespace Cluster.Cli.Backups;

/// <summary>
/// The flags with a repository's credentials, which all backup commands share. Each is given as a file or as a secret.
/// </summary>
internal sealed class CredentialFlags
{
    private const int MaxBytes = 64 << 10;

    private readonly Dictionary<Credential, Option<string>> _options = Credential.All.ToDictionary(
        static credential => credential,
        static credential => new Option<string>(credential.Flag) { Description = $"File with {credential.Description}" }
    );

    private readonly Dictionary<Credential, Option<string>> _secrets = Credential.All.ToDictionary(
        static credential => credential,
        static credential => new Option<string>(credential.SecretFlag, [.. credential.SecretFlagAliases])
        {
            Description = $"Secret with {credential.Description}",
        }
    );

    public IEnumerable<Option> Options =>
        Credential.All.SelectMany(credential => (Option[])[_options[credential], _secrets[credential]]);

    public string? SecretOf(Credential credential, ParseResult flags) => flags.GetValue(_secrets[credential]);

    /// <summary>Returns the first credential that is given as a secret, or null.</summary>
    public Credential? FindSecret(ParseResult flags) =>
        Credential.All.FirstOrDefault(credential => SecretOf(credential, flags) is not null);

    public string? PathOf(Credential credential, ParseResult flags) => flags.GetValue(_options[credential]);

    /// <summary>Returns the names of secrets with the credentials that were given, after creating those for files.</summary>
    public async Task<Dictionary<Credential, string>> StoreGivenAsync(
        CliContext context,
        ParseResult flags,
        string address,
        CredentialSecrets secrets,
        CancellationToken ct
    )
    {
        Dictionary<Credential, string> names = [];
        Dictionary<Credential, byte[]> files = await ReadGivenAsync(context, flags, address, ct);
        foreach (Credential credential in Credential.All)
        {
            if (SecretOf(credential, flags) is { } secret)
            {
                names[credential] = secret;
            }
            else if (files.TryGetValue(credential, out byte[]? content))
            {
                names[credential] = await secrets.CreateAsync(credential, content, ct);
            }
        }

        return names;
    }

    /// <summary>Checks all flags, and returns the credentials that were given as files.</summary>
    public async Task<Dictionary<Credential, byte[]>> ReadGivenAsync(
        CliContext context,
        ParseResult flags,
        string address,
        CancellationToken ct
    )
    {
        Dictionary<Credential, byte[]> given = [];
        foreach (Credential credential in Credential.All)
        {
            CheckSecret(credential, flags, address);
            if (PathOf(credential, flags) is not { } path)
            {
                continue;
            }

            if (!credential.Fits(address))
            {
                throw new CliException($"{credential.Flag} is for a repository that begins with {credential.Prefix}");
            }

            byte[] content = await InputFile.ReadAsync(context, path, MaxBytes, ct);
            if (content.AsSpan().Trim(" \t\r\n"u8).IsEmpty)
            {
                throw new CliException($"{credential.Flag} {path} is empty: it must contain {credential.Description}");
            }

            if (credential == Credential.Settings)
            {
                // A mistake is reported before any job starts.
                _ = ResticSettings.Parse(content);
            }

            given[credential] = content;
        }

        return given;
    }

    /// <summary>Returns all credentials for reading the repository without a cluster. A terminal is asked for the password.</summary>
    public async Task<Dictionary<Credential, byte[]>> ReadAllAsync(
        CliContext context,
        ParseResult flags,
        string address,
        CancellationToken ct
    )
    {
        if (FindSecret(flags) is { } secret)
        {
            throw new CliException(
                $"{secret.SecretFlag} names a secret of a cluster, and this command runs without one: give {secret.Flag}"
            );
        }

        Dictionary<Credential, byte[]> credentials = await ReadGivenAsync(context, flags, address, ct);
        bool mayAsk = context.IsInputTerminal && !credentials.ContainsKey(Credential.Password);
        if (mayAsk && context.ReadSecret($"Password of {address}: ") is { Length: > 0 } typed)
        {
            credentials[Credential.Password] = System.Text.Encoding.UTF8.GetBytes(typed);
        }

        Credential? missing = Credential.NeededFor(address).FirstOrDefault(one => !credentials.ContainsKey(one));
        return missing is null ? credentials : throw missing.Missing();
    }

    private void CheckSecret(Credential credential, ParseResult flags, string address)
    {
        if (SecretOf(credential, flags) is null)
        {
            return;
        }

        if (PathOf(credential, flags) is not null)
        {
            throw new CliException(
                $"{credential.Flag} and {credential.SecretFlag} both give {credential.Description}: use one of them"
            );
        }

        if (!credential.Fits(address))
        {
            throw new CliException($"{credential.SecretFlag} is for an address that begins with {credential.Prefix}");
        }
    }
}
