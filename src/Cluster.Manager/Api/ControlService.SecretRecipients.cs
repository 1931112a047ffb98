using System.Security.Cryptography;
using Cluster.Api.Errors;
using Cluster.Control.Api;
using Cluster.Model.Objects;
using Cluster.Store;
using Grpc.Core;

namespace Cluster.Manager.Api;

/// <summary>API calls for the keys of encrypted secrets. Their responses contain only public keys.</summary>
internal sealed partial class ControlService
{
    internal static SecretIdentity NewSecretIdentity() =>
        new([.. RandomNumberGenerator.GetBytes(SecretIdentity.KeyBytes)]);

    public override Task<V1.SecretRecipients> GetSecretRecipients(
        V1.GetSecretRecipientsRequest request,
        ServerCallContext context
    ) =>
        Replies.Of(async () =>
        {
            if (request.Stack.Length > 0 && Model.Validation.StackSpecValidator.Name(request.Stack) is { } wrongName)
            {
                throw wrongName.ToRpcException();
            }

            ClusterRecord cluster = ClusterOf(await control.ReadForUserAsync(context.CancellationToken));
            if (!cluster.SecretIdentities.IsEmpty)
            {
                return RecipientsOf(cluster, request.Stack);
            }

            SecretIdentity identity = NewSecretIdentity();
            Result<ClusterRecord> changed = await control.SubmitAsync(
                ActorOf(context),
                transaction => SecretEncryption.EnsureIdentity(transaction, identity),
                context.CancellationToken
            );
            V1.SecretRecipients recipients = RecipientsOf(changed.OrThrow(), request.Stack);
            recipients.Created = true;
            return recipients;
        });

    public override Task<V1.SecretRecipients> RotateSecretRecipient(
        V1.RotateSecretRecipientRequest request,
        ServerCallContext context
    )
    {
        SecretIdentity identity = NewSecretIdentity();
        return ChangeRecipientsAsync(
            request.RequestId,
            SecretEncryption.RotateRequest,
            transaction => SecretEncryption.Rotate(transaction, identity),
            context
        );
    }

    public override Task<V1.SecretRecipients> RetireSecretRecipients(
        V1.RetireSecretRecipientsRequest request,
        ServerCallContext context
    ) =>
        ChangeRecipientsAsync(
            request.RequestId,
            SecretEncryption.RetireRequest,
            SecretEncryption.RetirePrevious,
            context
        );

    private static V1.SecretRecipients RecipientsOf(ClusterRecord cluster, string stack = "") =>
        new() { Recipients = { SecretEncryption.RecipientsOf(cluster, stack) } };

    private Task<V1.SecretRecipients> ChangeRecipientsAsync(
        string requestId,
        RequestKind<ClusterRecord> kind,
        Func<WorkingTransaction, Result<ClusterRecord>> command,
        ServerCallContext context
    ) =>
        Replies.Of(async () =>
        {
            Result<ClusterRecord> changed = await control.SubmitAsync(
                ActorOf(context),
                ReadRequestId(requestId),
                kind,
                command,
                context.CancellationToken
            );
            return RecipientsOf(changed.OrThrow());
        });
}
