using System.Collections.Concurrent;
using System.Collections.Immutable;
using Cluster.Api.Codec;
using Cluster.Api.Errors;
using Cluster.Api.V1;
using Cluster.Control.CertificateAuthority;
using Cluster.Control.Membership;
using Cluster.Manager.Api;
using Cluster.Manager.Authorization;
using Cluster.Manager.EventLoop;
using Cluster.Model.Objects;
using Cluster.Model.Tokens;
using Cluster.Store;
using Grpc.Core;

namespace Cluster.Manager.CertificateAuthority;

/// <summary>Admits nodes by join token and renews the certificates of existing nodes.</summary>
internal sealed class CertificateAuthorityService(
    ManagerEventLoop control, Authorizer authorizer, CertificateSigner signer, RenewalProblems problems, IIdSource ids)
    : V1.CertificateAuthority.CertificateAuthorityBase
{
    /// <summary>The data to be signed may change during signing, but not repeatedly.</summary>
    private const int MaxAttempts = 5;

    public override Task<GetRootCertificateResponse> GetRootCertificate(GetRootCertificateRequest request, ServerCallContext context)
    {
        ClusterRecord cluster = Cluster();
        GetRootCertificateResponse response = new() { CertificateDer = cluster.Root.CertificateDer.ToProto() };
        response.FormerCertificateDer.Add(cluster.FormerRoots.Select(root => root.CertificateDer.ToProto()));
        return System.Threading.Tasks.Task.FromResult(response);
    }

    public override Task<IssueNodeCertificateResponse> IssueNodeCertificate(IssueNodeCertificateRequest request, ServerCallContext context) =>
        Replies.Of(async () =>
        {
            SigningRequest signing = SigningRequest.Read(request.CsrDer.Span).OrThrow();
            NodeRecord node = request.Token.Length > 0
                ? await AdmitAsync(request, signing, context)
                : await RenewAsync(signing, context);
            return Answer(node);
        });

    private async Task<NodeRecord> AdmitAsync(IssueNodeCertificateRequest request, SigningRequest signing, ServerCallContext context)
    {
        if (!JoinToken.TryParse(request.Token, out JoinToken? token))
            throw Replies.Refused(ErrorKind.Invalid, "token: this is not a join token (SWMTKN-1-…)");
        AdmissionRequest admission = new()
        {
            SubjectPublicKeyInfoDer = signing.PublicKey.ExportSubjectPublicKeyInfo(),
            TokenSecret = token.Secret,
            Availability = request.Availability.ToModelOrActive("availability"),
            Description = request.Description?.ToModel() ?? new(),
            Address = authorizer.CallerOf(context).Address?.ToString() ?? "",
        };
        return (await IssueAsync(
            "join",
            signing,
            (tx, issuer, newIds) => CheckRoot(tx, token) ?? NodeAdmission.Admit(tx, admission, issuer, newIds),
            context.CancellationToken)).OrThrow();
    }

    private static Result<NodeRecord>? CheckRoot(StoreView view, JoinToken token)
    {
        if (view.Cluster is not { } cluster || token.MatchesRoot(cluster.Root.CertificateDer.AsSpan())) return null;
        return new ClusterError(ErrorKind.PermissionDenied, cluster.FormerRoots.Any(root => token.MatchesRoot(root.CertificateDer.AsSpan()))
            ? JoinToken.OfFormerRoot
            : "the join token belongs to another cluster");
    }

    private async Task<NodeRecord> RenewAsync(SigningRequest signing, ServerCallContext context)
    {
        Caller by = authorizer.CallerOf(context);
        if (by.NodeId is not { } caller)
        {
            throw new RpcException(
                new Status(StatusCode.Unauthenticated,
                    "without a join token, only a node of this cluster can get a certificate, by renewing its own"));
        }

        byte[] key = signing.PublicKey.ExportSubjectPublicKeyInfo();
        Result<NodeRecord> renewed = await IssueAsync(
            $"node:{caller}", signing, (tx, issuer, _) => NodeAdmission.Renew(tx, caller, key, issuer, by.IsOutdated), context.CancellationToken);
        problems.Note(caller, renewed.Error?.Message);
        return renewed.OrThrow();
    }

    /// <summary>
    /// Runs the change as a dry run to see what must be signed, signs that outside any transaction, and then submits
    /// the change with the certificate.
    /// </summary>
    private async Task<Result<NodeRecord>> IssueAsync(
        string actor, SigningRequest signing, Func<WorkingTransaction, ICertificateIssuer, IIdSource, Result<NodeRecord>> change,
        CancellationToken ct)
    {
        Result<NodeRecord> outcome = default;
        for (int attempt = 0; attempt < MaxAttempts; attempt++)
        {
            StoreSnapshot view = await control.ReadAsync(ct); // a manager that leads no more must not refuse from what it knows
            ClusterRecord cluster = view.Cluster ?? Cluster();
            CertificateOrder order = new();
            FixedId id = new(ids.Next());
            outcome = change(new WorkingTransaction(view, view.Time), order, id);
            if (!outcome.IsOk || order.Identity is not { } identity) return outcome;

            Result<ImmutableArray<byte>> certificate = await signer.SignAsync(cluster, signing, identity, ct);
            if (certificate.Error is { } error) return error;
            outcome = await control.SubmitAsync(
                actor,
                tx => change(tx, CertificateOrder.Fulfilled(identity, RootChain.Issuing(cluster), tx.Cluster ?? cluster, certificate.Value), id),
                ct);
            if (outcome.Error is not { Kind: ErrorKind.OutOfSequence }) return outcome;
        }

        return outcome;
    }

    private IssueNodeCertificateResponse Answer(NodeRecord node)
    {
        StoreSnapshot view = control.Committed.Current;
        ClusterRecord cluster = Cluster();
        IssueNodeCertificateResponse response = new()
        {
            NodeId = node.Id.ToString(),
            ClusterId = cluster.Id.ToString(),
            Role = node.Certificate.Role.ToProto(),
            Managers = { ManagerAddresses.Of(view) },
            Incarnation = view.Incarnation,
            RaftMemberId = node.Manager?.RaftMemberId ?? 0,
            RootGeneration = cluster.RootGeneration,
            DataPathPort = cluster.Spec.Overlays.DataPathPort,
        };
        response.CertificateChainDer.Add(node.Certificate.CertificateDer.ToProto());
        response.CertificateChainDer.Add(RootChain.CrossSignatures(cluster).Select(der => der.ToProto()));
        response.RootCertificateDer.Add(RootChain.Trusted(cluster).Select(der => der.ToProto()));
        return response;
    }

    private ClusterRecord Cluster() =>
        control.Committed.Current.Cluster ?? throw Replies.Refused(ErrorKind.FailedPrecondition, "the cluster is not initialized yet: try again");

    /// <summary>Supplies a new node's id, which must be the same in the dry run and in the real change.</summary>
    private sealed class FixedId(UInt128 id) : IIdSource
    {
        public UInt128 Next() => id;
    }
}

/// <summary>
/// Remembers why nodes' recent certificate requests to this manager failed, to show to users. Thread-safe.
/// </summary>
internal sealed class RenewalProblems
{
    private const int MaxNodes = 10_000;

    private readonly ConcurrentDictionary<NodeId, string> _problems = new();

    /// <param name="node">The node that made the request.</param>
    /// <param name="problem">Null if the node got a certificate.</param>
    public void Note(NodeId node, string? problem)
    {
        if (problem is null) _problems.TryRemove(node, out _);
        else if (_problems.Count < MaxNodes || _problems.ContainsKey(node)) _problems[node] = problem;
    }

    public string? Of(NodeId node) => _problems.GetValueOrDefault(node);
}
