using System.Net;
using Cluster.Api.Codec;
using Cluster.Api.Errors;
using Cluster.Control.Login;
using Cluster.Manager.CertificateAuthority;
using Cluster.Manager.EventLoop;
using Cluster.Manager.Identities;
using Cluster.Model.Identities;
using Cluster.Model.Login;
using Cluster.Model.Specs;
using Cluster.Model.Time;
using Cluster.Store;
using Microsoft.IdentityModel.JsonWebTokens;
using Proof = Cluster.Api.V1.LogInRequest.ProofOneofCase;

namespace Cluster.Manager.Login;

/// <summary>What all login attempts on a manager share.</summary>
internal sealed record LoginServices(ManagerEventLoop Control, IdentityIssuer Issuer, TimeProvider Time)
{
    public ProviderDirectory Directory { get; } = new(Time);

    public TokenVerifier Verifier => new(Directory, Time);

    /// <exception cref="LoginRefusedException">There is no such provider of people, or it is unreachable.</exception>
    public async Task<OidcFlows> OpenFlowsAsync(StoreView view, string name, CancellationToken ct)
    {
        LoginProvider provider = view.LoginSettings.FindProvider(name) is { IsForPeople: true } found
            ? found
            : throw new LoginRefusedException(
                $"the cluster has no provider '{LoginRefusedException.Quote(name)}' for people"
            );
        return new OidcFlows(provider, await Directory.GetAsync(provider, needsNewKeys: false, ct), Verifier);
    }
}

/// <summary>One login on the leader, from its proof to its recorded identity.</summary>
/// <param name="services">The manager's parts.</param>
/// <param name="view">The state when the attempt began. The final transaction checks it again.</param>
/// <param name="request">The request.</param>
/// <param name="client">The client's address.</param>
internal sealed class LoginAttempt(
    LoginServices services,
    StoreSnapshot view,
    V1.LogInRequest request,
    IPAddress? client
)
{
    private const string Actor = "login";

    /// <summary>Who tries to log in, once a provider or link has vouched for that. For the audit trail.</summary>
    public string? User { get; private set; }

    private string Address => client?.ToString() ?? "";

    /// <exception cref="LoginRefusedException">The proof is not accepted.</exception>
    /// <exception cref="Grpc.Core.RpcException">The cluster's state does not allow the login.</exception>
    public async Task<V1.LogInResponse> RunAsync(CancellationToken ct)
    {
        // A code works once, so a bad request must fail before it is redeemed.
        SigningRequest signing = SigningRequest.Read(request.CsrDer.Span).OrThrow();
        switch (request.ProofCase)
        {
            case Proof.LinkSecret:
                return await UseLinkAsync(signing, ct);
            case Proof.JobToken:
                JsonWebToken token = TokenVerifier.Parse(request.JobToken);
                return await UseTokenAsync(
                    signing,
                    await services.Verifier.VerifyAsync(ProviderOf(token), token, ct),
                    ct
                );
            case Proof.Code or Proof.DeviceCode:
                return await UseCodeAsync(signing, ct);
            default:
                throw ClusterError.Invalid("proof: a code, token or link is required").ToRpcException();
        }
    }

    /// <summary>The token is not verified yet: its claims only choose whose keys will verify it.</summary>
    private LoginProvider ProviderOf(JsonWebToken token)
    {
        LoginProvider[] ofIssuer =
        [
            .. view.LoginSettings.Providers.Where(provider =>
                !provider.IsForPeople
                && provider.Issuer == token.Issuer
                && (request.Provider.Length == 0 || provider.Name == request.Provider)
            ),
        ];
        return Array.Find(ofIssuer, provider => token.Audiences.Contains(provider.Audience))
            ?? ofIssuer.FirstOrDefault()
            ?? throw new LoginRefusedException(
                $"the token's issuer '{LoginRefusedException.Quote(token.Issuer)}' is not a provider for CI jobs here"
            );
    }

    private async Task<V1.LogInResponse> UseCodeAsync(SigningRequest signing, CancellationToken ct)
    {
        using OidcFlows flows = await services.OpenFlowsAsync(view, request.Provider, ct);
        LoginProvider provider = view.LoginSettings.FindProvider(request.Provider)!;
        IEnumerable<string> wanted = ClaimsOf(view.LoginSettings.Rules, provider).Append(provider.NameClaim);
        if (request.Code is { } code)
        {
            return await UseTokenAsync(signing, await flows.RedeemAsync(code, wanted, ct), ct);
        }

        (VerifiedToken? token, bool slowDown) = await flows.PollAsync(request.DeviceCode, wanted, ct);
        return token is null ? new V1.LogInResponse { SlowDown = slowDown } : await UseTokenAsync(signing, token, ct);
    }

    private async Task<V1.LogInResponse> UseTokenAsync(
        SigningRequest signing,
        VerifiedToken token,
        CancellationToken ct
    )
    {
        LoginProvider provider = token.Provider;
        User = provider.IsForPeople ? NameOf(token) : LoginNames.Of(provider.Name, "job");
        ValueList<LoginRule> rules = ChooseRules(token);
        if (!provider.IsForPeople)
        {
            User = LoginNames.Of(provider.Name, rules[0].Name);
        }

        AcceptedToken accepted = new(token.Ticket, ClusterTime.FromUtc(token.Expires), provider, rules);
        if (LoginCommands.CheckToken(view, accepted) is { } used)
        {
            throw used.ToRpcException();
        }

        LoginRights rights = RuleMatching.RightsOf(rules);
        IdentityRequest identity = new()
        {
            Signing = signing,
            Name = User,
            Role = rights.Role,
            Scope = LoginValidator.ScopeOf(rights).OrThrow(),
            Teams = rights.Teams,
            Origin = provider.IsForPeople ? IdentityOrigin.Oidc : IdentityOrigin.CiToken,
            Subject = $"{provider.Name}:{token.Claims.Subject}",
            IssuedBy = provider.Name,
            End = services.Time.GetUtcNow() + provider.SessionLength,
            StoreAsync = record => CommitAsync(state => LoginCommands.UseToken(state, accepted, record, Address), ct),
        };
        return await IssueAsync(identity, rights, ct);
    }

    private static string NameOf(VerifiedToken token)
    {
        LoginProvider provider = token.Provider;
        if (token.Claims.Find(provider.NameClaim) is { } claimed)
        {
            return LoginNames.Of(provider.Name, claimed);
        }

        return provider.NameClaim == LoginProvider.EmailClaim
            ? LoginNames.OfAccount(provider.Name, token.Claims)
            : throw new LoginRefusedException(
                $"provider {provider.Name} sent no claim '{provider.NameClaim}', which is needed as the user's name (--name-claim)"
            );
    }

    private ValueList<LoginRule> ChooseRules(VerifiedToken token)
    {
        IEnumerable<LoginRule> allowed = view.LoginSettings.Rules.Where(rule =>
            request.Rule.Length == 0 || rule.Name == request.Rule
        );
        ValueList<LoginRule> rules = RuleMatching.Choose(allowed, token.Provider, token.Claims);
        if (rules.IsEmpty)
        {
            string who = token.Provider.IsForPeople
                ? $"user {User}"
                : LoginRefusedException.Quote(token.Claims.Subject);
            string which =
                request.Rule.Length == 0 ? "no rule" : $"no rule named '{LoginRefusedException.Quote(request.Rule)}'";
            throw new LoginRefusedException($"{which} admits {who}: {AdviceOnRules(allowed, token)}");
        }

        // A job is named after its rule, and must not get the rights of another by accident.
        if (!token.Provider.IsForPeople && rules.Count > 1)
        {
            string names = string.Join(", ", rules.Select(static rule => rule.Name));
            throw new LoginRefusedException($"several rules match this job ({names}): choose one with --rule");
        }

        return rules;
    }

    /// <summary>Names a claim that the rules need and the provider has withheld, since another rule would not help.</summary>
    private static string AdviceOnRules(IEnumerable<LoginRule> rules, VerifiedToken token)
    {
        LoginProvider provider = token.Provider;
        string[] needed = [.. ClaimsOf(rules, provider)];
        if (Array.Find(needed, token.Claims.IsLeftOut) is { } claim)
        {
            return $"provider {provider.Name} has left the claim '{claim}' out of the token, as Entra ID does with over "
                + "200 groups. An administrator can make it send only the groups that are assigned to the application";
        }

        const string AddRule = "an administrator can add one with 'cluster auth rule create'";
        bool lacksAddress =
            needed.Contains(LoginProvider.EmailClaim) && token.Claims.All(LoginProvider.EmailClaim).Count == 0;
        return lacksAddress && provider is { IsForPeople: true, TrustsEmail: false }
            ? $"{AddRule}. Provider {provider.Name} sent no verified email address, which --email rules need "
                + "unless the provider has --trust-email"
            : AddRule;
    }

    private static IEnumerable<string> ClaimsOf(IEnumerable<LoginRule> rules, LoginProvider provider) =>
        rules
            .Where(rule => rule.Provider == provider.Name)
            .SelectMany(static rule => rule.Conditions)
            .Select(condition => condition.ClaimAt(provider));

    private async Task<V1.LogInResponse> UseLinkAsync(SigningRequest signing, CancellationToken ct)
    {
        LoginTicketId id = LoginTicketId.OfLink(request.LinkSecret);
        DateTimeOffset now = services.Time.GetUtcNow();
        if (
            view.GetLoginTicket(id) is not { Link: { } link } ticket
            || !LoginCommands.IsUsable(view, ticket, ClusterTime.FromUtc(now))
        )
        {
            throw LoginCommands.UnknownLink.ToRpcException();
        }

        User = link.Name;
        DateTimeOffset latest = link.LatestEnd.IsNone ? DateTimeOffset.MaxValue : link.LatestEnd.ToUtc();
        DateTimeOffset end = now + link.SessionLength;
        IdentityRequest identity = new()
        {
            Signing = signing,
            Name = link.Name,
            Role = link.Rights.Role,
            Scope = LoginValidator.ScopeOf(link.Rights).OrThrow(),
            Teams = link.Rights.Teams,
            Origin = IdentityOrigin.Link,
            IssuedBy = link.IssuedBy,
            IssuerId = link.IssuerId,
            End = end < latest ? end : latest,
            LatestEnd = latest,
            StoreAsync = record => CommitAsync(state => LoginCommands.UseLink(state, id, record, Address), ct),
        };
        return await IssueAsync(identity, link.Rights, ct);
    }

    private async Task<V1.LogInResponse> IssueAsync(IdentityRequest identity, LoginRights rights, CancellationToken ct)
    {
        IssuedIdentity issued = await services.Issuer.IssueAsync(identity, ct);
        return new V1.LogInResponse { Identity = issued.Response, Rights = rights.ToProto() };
    }

    private async Task CommitAsync(Func<WorkingTransaction, Result<bool>> command, CancellationToken ct) =>
        (await services.Control.SubmitAsync(Actor, command, ct)).OrThrow();
}
