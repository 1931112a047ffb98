using Cluster.Model.Objects;
using Cluster.Model.Parsing;

namespace Cluster.Containers.Registries;

/// <summary>
/// The logins that one request tries, each once: those that apply to the repository, then what credential helpers
/// return when they run again, then none at all, since an expired login must not block a public image. It also records
/// why each failed, for the error.
/// </summary>
internal sealed class LoginAttempts(
    ImageReference image,
    RegistryAction action,
    Func<RegistryQuery, CancellationToken, Task<RegistryAccess>> findAsync
)
{
    private readonly HashSet<string> _tried = new(StringComparer.Ordinal);
    private readonly List<(RegistryLogin Login, string Quote)> _refusals = [];
    private RegistryAccess _access = RegistryAccess.None;
    private bool _hasAsked;
    private bool _hasRenewed;

    /// <summary>Null until the first attempt. Before it, a request uses a cached token or none.</summary>
    private RegistryLogin? _current;

    /// <summary>What the registry said with its last 404, if there was one.</summary>
    private string? _missing;

    private string _lastQuote = "";

    /// <summary>Whether the cluster allows plain HTTP for the registry. Known after the first attempt.</summary>
    public bool IsInsecure => _access.Settings is { IsInsecure: true };

    /// <summary>Records that the registry or its token server has refused the current attempt.</summary>
    public void Refused(string quote)
    {
        _lastQuote = quote;
        if (_current is { User.Length: > 0 } login)
        {
            _refusals.Add((login, quote));
        }
    }

    /// <summary>Records a 404, with which some registries hide a repository from those who may not read it.</summary>
    public void FoundNothing(string quote) => _missing = quote;

    /// <summary>Returns the next login to try, or null if none is left.</summary>
    public async Task<RegistryLogin?> NextAsync(CancellationToken ct)
    {
        RegistryQuery query = new(image.Domain, image.Path);
        if (!_hasAsked)
        {
            _hasAsked = true;
            _access = await findAsync(query, ct);
        }

        _current = TakeUntried() ?? await RenewAsync(query, ct) ?? TakeAnonymous();
        return _current;
    }

    /// <summary>Returns the error for a request that has no login left to try.</summary>
    public RegistryException Failure()
    {
        if (_refusals.Count == 0 && _missing is not null)
        {
            return new RegistryException($"{image.Domain} does not have it{_missing}", IsTemporary: false)
            {
                IsMissing = true,
            };
        }

        string verdict = action == RegistryAction.Push ? "does not allow the push for" : "does not have it, or not for";
        return new RegistryException($"{image.Domain} {verdict} {WhoWasRefused()}", IsTemporary: false)
        {
            IsForbidden = true,
            Quote = _lastQuote,
        };
    }

    private static string NameOf(RegistryLogin login)
    {
        string user = login.User == Registry.IdentityTokenUser ? "this identity token" : login.User;
        if (login.CredentialHelper.Length > 0)
        {
            return $"{user} from docker-credential-{login.CredentialHelper}";
        }

        return login.Service.Length > 0 ? $"{user} of service {login.Service}" : user;
    }

    private string WhoWasRefused()
    {
        bool hasProblem = _access.Problem.Length > 0;
        if (_refusals.Count == 0)
        {
            return $"everybody: {(hasProblem ? _access.Problem : "see 'cluster registry login'")}{_lastQuote}";
        }

        string users = string.Join(" or ", _refusals.Select(static one => NameOf(one.Login) + one.Quote).Distinct());
        return hasProblem ? $"{users}; {_access.Problem}" : users;
    }

    private RegistryLogin? TakeUntried()
    {
        foreach (RegistryLogin login in _access.Logins)
        {
            if (_tried.Add(login.Fingerprint()))
            {
                return login;
            }
        }

        return null;
    }

    private async Task<RegistryLogin?> RenewAsync(RegistryQuery query, CancellationToken ct)
    {
        ValueList<string> refused = _refusals
            .Where(static refusal => refusal.Login.CredentialHelper.Length > 0)
            .Select(static refusal => refusal.Login.Fingerprint())
            .ToValueList();
        if (_hasRenewed || refused.IsEmpty)
        {
            return null;
        }

        _hasRenewed = true;
        _access = await findAsync(query with { Refused = refused }, ct);
        return TakeUntried();
    }

    private RegistryLogin? TakeAnonymous()
    {
        // After a refused login, only a pull goes on without one. What a user cannot find, nobody can.
        bool mayHelp = _refusals.Count == 0 || action == RegistryAction.Pull;
        if (!mayHelp || _missing is not null)
        {
            return null;
        }

        return _tried.Add(RegistryLogin.Anonymous.Fingerprint()) ? RegistryLogin.Anonymous : null;
    }
}
