using Cluster.Backups.Catalog;

namespace Cluster.Cli.Backups;

/// <summary>
/// The flags that name the files with a repository's credentials. They are files rather than secrets, because a
/// restore has no cluster yet.
/// </summary>
internal sealed class CredentialFlags
{
    private const int MaxBytes = 64 << 10;

    private readonly Dictionary<Credential, Option<string>> _options = Credential.All.ToDictionary(
        static credential => credential,
        static credential => new Option<string>(credential.Flag) { Description = $"File with {credential.Description}" }
    );

    public IEnumerable<Option> Options => Credential.All.Select(credential => _options[credential]);

    public string? PathOf(Credential credential, ParseResult flags) => flags.GetValue(_options[credential]);

    /// <summary>Returns the credentials that were given.</summary>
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
            if (PathOf(credential, flags) is not { } path)
            {
                continue;
            }

            if (!Credential.NeededFor(address).Contains(credential))
            {
                throw new CliException($"{credential.Flag} is for a repository that begins with {credential.Prefix}");
            }

            byte[] content = await InputFile.ReadAsync(context, path, MaxBytes, ct);
            if (content.AsSpan().Trim(" \t\r\n"u8).IsEmpty)
            {
                throw new CliException($"{credential.Flag} {path} is empty: it must contain {credential.Description}");
            }

            given[credential] = content;
        }

        return given;
    }

    /// <summary>Returns all credentials that the repository needs. A terminal is asked for the password.</summary>
    public async Task<Dictionary<Credential, byte[]>> ReadAllAsync(
        CliContext context,
        ParseResult flags,
        string address,
        CancellationToken ct
    )
    {
        Dictionary<Credential, byte[]> credentials = await ReadGivenAsync(context, flags, address, ct);
        bool mayAsk = context.IsInputTerminal && !credentials.ContainsKey(Credential.Password);
        if (mayAsk && context.ReadSecret($"Password of {address}: ") is { Length: > 0 } typed)
        {
            credentials[Credential.Password] = System.Text.Encoding.UTF8.GetBytes(typed);
        }

        Credential? missing = Credential.NeededFor(address).FirstOrDefault(one => !credentials.ContainsKey(one));
        return missing is null ? credentials : throw missing.Missing();
    }
}
