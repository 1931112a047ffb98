using System.Net;
using Cluster.Api.Codec;
using Cluster.Api.Errors;
using Cluster.Control.Identities;
using Cluster.Control.Login;
using Cluster.Control.Membership;
using Cluster.Control.Routes;
using Cluster.Manager.Api;
using Cluster.Manager.Audit;
using Cluster.Manager.Authorization;
using Cluster.Model.Audit;
using Cluster.Model.Login;
using Cluster.Model.Objects;
using Cluster.Model.Time;
using Cluster.Store;
using Grpc.Core;

namespace Cluster.Manager.Login;

/// <summary>The API of logins: what anonymous callers use to log in, and what administrators configure.</summary>
internal sealed class LoginsService(LoginServices services, Authorizer authorizer, AuditTrail audit)
    : V1.Logins.LoginsBase
{
    private const int MaxListedLinks = 1_000;

    private static readonly TimeSpan DefaultLinkValidity = TimeSpan.FromMinutes(15);
    private static readonly TimeSpan DefaultLinkSession = TimeSpan.FromHours(8);

    private readonly LoginThrottle _throttle = new(services.Time);

    /// <summary>Anonymous callers get this manager's own state, so that they cause no work for Raft.</summary>
    private StoreSnapshot Committed => services.Control.Committed.Current;

    public override Task<V1.LoginOptions> GetLoginOptions(
        V1.GetLoginOptionsRequest request,
        ServerCallContext context
    ) => Task.FromResult(OptionsOf(Committed));

    public override Task<V1.BeginLoginResponse> BeginLogin(V1.BeginLoginRequest request, ServerCallContext context) =>
        AttemptAsync(ClientOf(context, request.ClientAddress), ErrorKind.FailedPrecondition, async () =>
        {
            StoreSnapshot view = await services.Control.ReadForUserAsync(context.CancellationToken);
            using OidcFlows flows = await services.OpenFlowsAsync(view, request.Provider, context.CancellationToken);
            return request.RedirectUri.Length > 0
                ? flows.BeginRedirect(request.RedirectUri)
                : await flows.BeginDeviceAsync(context.CancellationToken);
        });

    public override async Task<V1.LogInResponse> LogIn(V1.LogInRequest request, ServerCallContext context)
    {
        IPAddress? client = ClientOf(context, request.ClientAddress);
        LoginAttempt? attempt = null;
        try
        {
            return await AttemptAsync(client, ErrorKind.PermissionDenied, async () =>
            {
                StoreSnapshot view = await services.Control.ReadForUserAsync(context.CancellationToken);
                attempt = new LoginAttempt(services, view, request, client);
                return await attempt.RunAsync(context.CancellationToken);
            });
        }
        catch (RpcException e) when (e.StatusCode != StatusCode.Unavailable)
        {
            Caller refused = new() { User = attempt?.User, Address = client };
            audit.Record(refused, AuditKind.Denied, "login", detail: e.Status.Detail);
            throw;
        }
    }

    public override Task<V1.LoginChanged> LogOut(V1.LogOutRequest request, ServerCallContext context)
    {
        Caller caller = authorizer.CallerOf(context);
        return ChangeAsync(context, transaction =>
            transaction.GetIdentity(caller.Identity) is { IsLogin: true }
                ? RevocationCommands.RevokeOne(transaction, caller.Identity.ToString())
                : ClusterError.FailedPrecondition("your identity is not from a login: 'cluster cert revoke' ends it")
        );
    }

    public override Task<V1.GetLoginSettingsResponse> GetLoginSettings(
        V1.GetLoginSettingsRequest request,
        ServerCallContext context
    ) =>
        Replies.Of(async () =>
        {
            StoreSnapshot view = await services.Control.ReadForUserAsync(context.CancellationToken);
            ClusterTime now = ClusterTime.FromUtc(services.Time.GetUtcNow());
            IEnumerable<V1.LoginLink> links = view
                .LoginTickets.Where(ticket => LoginCommands.IsUsable(view, ticket, now))
                .Where(ticket => IdentityRules.CheckIssuer(view, ticket.Link!.IssuedBy, ticket.Link.IssuerId) is null)
                .Take(MaxListedLinks)
                .Select(static ticket => ticket.Link!.ToProto(ticket.ExpiresAt));
            return new V1.GetLoginSettingsResponse { Settings = view.LoginSettings.ToPublicProto(), Links = { links } };
        });

    public override async Task<V1.LoginChanged> AddLoginProvider(
        V1.AddLoginProviderRequest request,
        ServerCallContext context
    )
    {
        LoginProvider provider = (request.Provider ?? new()).ToModel().WithDefaults();
        if ((LoginSettingsCommands.CheckLevel(Committed) ?? LoginValidator.Validate(provider)) is { } error)
        {
            throw error.ToRpcException();
        }

        try
        {
            await ProviderDirectory.FetchAsync(provider, context.CancellationToken);
        }
        catch (LoginRefusedException e)
        {
            throw Replies.Refused(ErrorKind.FailedPrecondition, e.Message);
        }

        return await ChangeAsync(context, state => LoginSettingsCommands.AddProvider(state, provider, request.Replace));
    }

    public override Task<V1.LoginChanged> RemoveLoginProvider(
        V1.RemoveLoginItemRequest request,
        ServerCallContext context
    ) => RemoveAsync(context, transaction => LoginSettingsCommands.RemoveProvider(transaction, request.Name));

    public override Task<V1.LoginChanged> AddLoginRule(V1.LoginRule request, ServerCallContext context) =>
        Replies.Of(() =>
        {
            LoginRule rule = request.ToModel();
            return ChangeAsync(context, transaction => LoginSettingsCommands.AddRule(transaction, rule));
        });

    public override Task<V1.LoginChanged> RemoveLoginRule(
        V1.RemoveLoginItemRequest request,
        ServerCallContext context
    ) => RemoveAsync(context, transaction => LoginSettingsCommands.RemoveRule(transaction, request.Name));

    /// <summary>A retry stores a second link. Nobody knows the secret of the first, which soon expires.</summary>
    public override Task<V1.CreateLoginLinkResponse> CreateLoginLink(
        V1.CreateLoginLinkRequest request,
        ServerCallContext context
    ) =>
        Replies.Of(async () =>
        {
            Caller caller = authorizer.CallerOf(context);
            TimeSpan validity = request.ValidityTicks == 0 ? DefaultLinkValidity : new TimeSpan(request.ValidityTicks);
            TimeSpan session = request.SessionTicks == 0 ? DefaultLinkSession : new TimeSpan(request.SessionTicks);
            LoginLink link = new(request.Name, (request.Rights ?? new()).ToModel(), session)
            {
                IssuerId = caller.Identity,
                LatestEnd = caller.User is null ? default : ClusterTime.FromUtc(caller.CertificateEnd),
            };
            string secret = OidcFlows.NewSecret();
            Result<LoginTicket> ticket = await services.Control.SubmitAsync(
                caller.Actor,
                transaction => LoginCommands.CreateLink(transaction, LoginTicketId.OfLink(secret), link, validity),
                context.CancellationToken
            );
            return new V1.CreateLoginLinkResponse
            {
                Secret = secret,
                ExpiresTicks = ticket.OrThrow().ExpiresAt.Ticks,
                Options = OptionsOf(Committed),
            };
        });

    public override Task<V1.LoginChanged> RemoveLoginLinks(
        V1.RemoveLoginItemRequest request,
        ServerCallContext context
    ) => ChangeAsync(context, transaction => LoginCommands.RemoveLinks(transaction, request.Name));

    private static V1.LoginOptions OptionsOf(StoreSnapshot view)
    {
        ClusterRecord cluster = view.Cluster
            ?? throw Replies.Refused(ErrorKind.Busy, "this manager does not know its cluster yet");
        return new V1.LoginOptions
        {
            Providers =
            {
                cluster.Logins.Providers.Where(static one => one.IsForPeople).Select(static one => one.Name),
            },
            Managers = { ManagerAddresses.Of(view) },
            CaFingerprint = CaFingerprint.Of(cluster.Root.CertificateDer.AsSpan()),
            DashboardHost = RouteCommands.SettingsOf(view).DashboardHost,
        };
    }

    /// <summary>The dashboard's server calls on the node's own socket, and states its browser's address.</summary>
    private IPAddress? ClientOf(ServerCallContext context, string stated)
    {
        Caller caller = authorizer.CallerOf(context);
        if (caller.LocalNode is null || !IPAddress.TryParse(stated, out IPAddress? address))
        {
            return caller.Address;
        }

        return address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address;
    }

    private async Task<T> AttemptAsync<T>(IPAddress? client, ErrorKind refusal, Func<Task<T>> attempt)
    {
        try
        {
            return await _throttle.RunAsync(client, () => Replies.Of(attempt));
        }
        catch (LoginRefusedException e)
        {
            throw Replies.Refused(refusal, e.Message);
        }
    }

    private Task<V1.LoginChanged> ChangeAsync(
        ServerCallContext context,
        Func<WorkingTransaction, Result<bool>> command
    ) =>
        Replies.Of(async () =>
        {
            string actor = authorizer.CallerOf(context).Actor;
            (await services.Control.SubmitAsync(actor, command, context.CancellationToken)).OrThrow();
            return new V1.LoginChanged();
        });

    private Task<V1.LoginChanged> RemoveAsync(
        ServerCallContext context,
        Func<WorkingTransaction, Result<EndedSessions>> command
    ) =>
        Replies.Of(async () =>
        {
            string actor = authorizer.CallerOf(context).Actor;
            V1.LoginChanged changed = new();
            EndedSessions ended;
            do
            {
                // The caller's own session may be among those that end, which cancels the call.
                ended = (await services.Control.SubmitAsync(actor, command, CancellationToken.None)).OrThrow();
                changed.RevokedIdentities += ended.Count;
            } while (ended.HasMore);

            return changed;
        });
}
