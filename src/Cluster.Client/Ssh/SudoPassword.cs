namespace Cluster.Client.Ssh;

/// <summary>
/// The password for sudo. It is asked for when the first host needs it, and again only if a host refuses it. Hosts may
/// ask from several threads.
/// </summary>
internal sealed class SudoPassword
{
    public const string FlagName = "--sudo-password-file";

    private const int MaxAttempts = 3;
    private const int MaxBytes = 4096;

    private readonly Lock _lock = new();
    private readonly Func<string, string?>? _ask;
    private readonly Dictionary<string, string> _byHost = new(StringComparer.Ordinal);
    private string? _latest;

    private SudoPassword(string? given, Func<string, string?>? ask, string advice)
    {
        _latest = given;
        _ask = ask;
        Advice = advice;
    }

    /// <summary>For contexts, whose commands may need standard input and the terminal themselves.</summary>
    public static SudoPassword None =>
        new(given: null, ask: null, "run 'sudo usermod -aG cluster $USER' there, so that this user needs no sudo");

    /// <summary>False if sudo must not prompt.</summary>
    public bool IsAvailable => _latest is not null || _ask is not null;

    /// <summary>What to do if sudo needs a password and there is none.</summary>
    public string Advice { get; }

    /// <param name="context">Provides the terminal.</param>
    /// <param name="path">The value of the flag, or null.</param>
    /// <param name="ct">Cancels the reading.</param>
    public static async Task<SudoPassword> ReadAsync(CliContext context, string? path, CancellationToken ct)
    {
        const string Advice = $"run the command on a terminal, or give {FlagName}";
        if (path is null)
        {
            return new SudoPassword(given: null, context.IsInputTerminal ? context.ReadSecret : null, Advice);
        }

        string password = (await InputFile.ReadTextAsync(context, path, MaxBytes, ct)).TrimEnd('\r', '\n');
        if (password.Length == 0 || password.Contains('\n', StringComparison.Ordinal))
        {
            throw new CliException($"{FlagName} {path}: expected a single line with the password");
        }

        return new SudoPassword(password, ask: null, Advice);
    }

    /// <param name="host">The host whose sudo prompts.</param>
    /// <param name="refusals">How many passwords this sudo has refused.</param>
    public string Get(string host, int refusals)
    {
        lock (_lock)
        {
            if (refusals == 0 && _byHost.GetValueOrDefault(host, _latest!) is { } known)
            {
                return _byHost[host] = known;
            }

            if (_ask is null || refusals >= MaxAttempts)
            {
                throw new CliException($"{host}: sudo does not accept the password");
            }

            string question = refusals == 0 ? $"sudo password for {host}: " : $"Wrong. sudo password for {host}: ";
            _latest = _ask(question) ?? throw new CliException($"{host}: sudo needs a password");
            return _byHost[host] = _latest;
        }
    }
}
