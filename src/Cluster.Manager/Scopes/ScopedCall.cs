using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using System.Text;
using Cluster.Api.Codec;
using Cluster.Api.Errors;
using Cluster.Api.Roles;
using Cluster.Manager.Api;
using Cluster.Manager.EventLoop;
using Cluster.Model.Identities;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Rpc.Server;
using Cluster.Store;
using Google.Protobuf;
using Grpc.Core;

namespace Cluster.Manager.Scopes;

/// <summary>One call of a scoped identity: applies the method's rule to its requests, commands, responses and errors.</summary>
/// <param name="user">The identity's name.</param>
/// <param name="audit">Records a denial. Must not block.</param>
internal sealed class ScopedCall(
    ScopeGate gate,
    ScopeRule rule,
    string user,
    AccessScope scope,
    Action<string> audit,
    CancellationToken ct
) : IGuardedCall, IImageGate
{
    private const int CacheKeyBytes = 16;

    private volatile ScopedView? _view;
    private IMessage? _firstRequest;

    /// <summary>The newest committed state.</summary>
    public ScopedView View
    {
        get
        {
            StoreSnapshot current = gate.Control.Committed.Current;
            return _view is { } known && known.Store.Version >= current.Version ? known : _view = ViewOf(current);
        }
    }

    /// <summary>The ids of the services that a watch has shown, and that may be gone when their tasks are shown.</summary>
    public HashSet<string> ShownServices { get; } = new(StringComparer.Ordinal);

    public CancellationToken Cancellation => ct;

    public string CacheKey =>
        field ??= Convert.ToHexStringLower(
            SHA256.HashData(
                Encoding.UTF8.GetBytes($"{string.Join(' ', scope.Stacks)}\n{string.Join('\n', scope.Grants)}")
            ),
            0,
            CacheKeyBytes
        );

    public bool AllowsHost => View.AllowsHost;

    public bool IsFirewalled { get; init; }

    public async Task<object> AnswerAsync(object request, Func<Task<object>> handle)
    {
        object response = null!;
        await StreamAsync(async () =>
        {
            await AdmitAsync(request);
            do
            {
                response = await handle();
                if (!Filter(response))
                {
                    throw ClusterError
                        .NotFound("the object has just left the stacks of this identity")
                        .ToRpcException();
                }
            } while (rule.TurnPage(request, response));
        });
        return response;
    }

    public async Task StreamAsync(Func<Task> handle)
    {
        new CommandGuard(CheckBeforeCommand, CheckChanges).Use();
        try
        {
            await handle();
        }
        catch (RpcException e) when (e.StatusCode != StatusCode.PermissionDenied)
        {
            throw new RpcException(new Status(e.StatusCode, View.Redact(e.Status.Detail, IsInRequest)), e.Trailers);
        }
    }

    public async Task AdmitAsync(object request)
    {
        IMessage message = (IMessage)request;
        if (_firstRequest is null && rule.ChecksRequest)
        {
            // The caller may name an object that it has just created through another manager.
            _view = ViewOf(await Replies.Of(() => gate.Control.ReadForUserAsync(ct)));
        }

        _firstRequest ??= message;
        ClusterError? error = CheckRequest(View, message)
            ?? FieldAllowlist.Check(message, AllowsHost || rule.JudgesHostFields)
            ?? await rule.VerifyRequestAsync(this, message);
        if (error is not null)
        {
            throw Denied(error).ToRpcException();
        }
    }

    public bool Filter(object response) => rule.FilterResponse(this, _firstRequest, response);

    public Task<ClusterError?> CheckImagesAsync(IEnumerable<string> references, IReadOnlyList<Registry> logins) =>
        View.CheckImagesAsync(references, logins, gate.Manager, ct);

    public Task<ClusterError?> CheckVolumesAsync(IEnumerable<string> names) => gate.Volumes.CheckAsync(View, names, ct);

    /// <summary>Checks the images and local volumes of specs.</summary>
    public async Task<ClusterError?> VerifyAsync(IReadOnlyList<ServiceSpec> specs) =>
        await CheckVolumesAsync(VolumeLabelCheck.NewPatternsOf(View, specs))
        ?? await CheckImagesAsync(
            specs
                .Where(static spec => !Control.Teams.TeamBackups.IsOfTeam(spec))
                .SelectMany(static spec => spec.Container.Images()),
            logins: []
        );

    async Task<ClusterError?> IImageGate.CheckUseAsync(
        string reference,
        IReadOnlyList<Registry> logins,
        CancellationToken token
    ) => Denied(await View.CheckImagesAsync([reference], logins, gate.Manager, token));

    ClusterError? IImageGate.CheckName(string name) => Denied(View.CheckImageName(name));

    /// <summary>Records a denial, and returns it with the caller's scope. Other errors pass unchanged.</summary>
    [return: NotNullIfNotNull(nameof(error))]
    public ClusterError? Denied(ClusterError? error)
    {
        if (error is not { Kind: ErrorKind.PermissionDenied })
        {
            return error;
        }

        audit(error.Message);
        return error with
        {
            Message = $"user {user} is limited to the stacks {string.Join(", ", scope.Stacks)}: {error.Message}",
        };
    }

    private ScopedView ViewOf(StoreView store) =>
        new(store, scope) { OnHidden = subject => audit($"{subject} does not belong to these stacks") };

    private ClusterError? CheckRequest(ScopedView view, IMessage request)
    {
        try
        {
            return rule.CheckRequest(view, request);
        }
        catch (CodecException e)
        {
            return ClusterError.Invalid(e.Message);
        }
    }

    private ClusterError? CheckBeforeCommand(WorkingTransaction transaction) =>
        _firstRequest is null ? null : Denied(CheckRequest(ViewOf(transaction), _firstRequest));

    public ClusterError? CheckChanges(WorkingTransaction transaction) =>
        rule.ChangesOnlyCaller ? null : Denied(ChangeCheck.Check(ViewOf(transaction), transaction.Changes));

    private bool IsInRequest(string name) =>
        _firstRequest is not null && _firstRequest.ToByteArray().AsSpan().IndexOf(Encoding.UTF8.GetBytes(name)) >= 0;
}
