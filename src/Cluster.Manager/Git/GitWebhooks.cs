using Cluster.Manager.Api;
using Cluster.Manager.EventLoop;
using Cluster.Model.Objects;
using Cluster.Model.Parsing;
using Cluster.Model.States;
using Cluster.Store;
using Grpc.Core;
using Microsoft.AspNetCore.Http;

namespace Cluster.Manager.Git;

/// <summary>
/// Responds to <c>POST /stacks/NAME</c> on any manager. A valid webhook only makes the leader poll now, so a replayed
/// or forged payload cannot choose what is deployed.
/// </summary>
internal sealed class GitWebhooks(ManagerEventLoop control, GitSyncRunner runner, LeaderClient leader)
{
    public async Task<(int Status, string Text)> RespondAsync(HttpRequest request, CancellationToken ct)
    {
        if (request.Path.Value?.Split('/') is not ["", "stacks", var name])
        {
            return (StatusCodes.Status404NotFound, "the path of a webhook is /stacks/NAME");
        }

        if (!HttpMethods.IsPost(request.Method))
        {
            return (StatusCodes.Status405MethodNotAllowed, "a webhook must use POST");
        }

        // One response for all causes, so that strangers learn no names of stacks.
        StoreSnapshot view = control.Committed.Current;
        StackRecord? stack = view.FindStackByName(name);
        if (
            stack is null
            || !await WebhookSignature.IsValidAsync(SecretOf(view, stack), request.Headers, request.Body, ct)
        )
        {
            return (StatusCodes.Status403Forbidden, "the signature is wrong, or the stack has no --git-webhook-secret");
        }

        try
        {
            await PollAsync(stack.Id, ct);
            return (StatusCodes.Status202Accepted, stack.Git is { IsPaused: true } ? "syncing is paused" : "polling");
        }
        catch (RpcException)
        {
            return (StatusCodes.Status503ServiceUnavailable, "the cluster has no leader at the moment");
        }
    }

    private static string SecretOf(StoreView view, StackRecord stack)
    {
        if (stack.Git?.Source.WebhookSecret is not { Length: > 0 } name)
        {
            return "";
        }

        SecretRecord? secret = view.FindSecretByName(SecretKind.Secret, name);
        return secret is null ? "" : TextFileDecoder.DecodeSecret(secret.Content.AsSpan());
    }

    private Task<V1.PollGitResponse> PollAsync(StackId stack, CancellationToken ct)
    {
        V1.PollGitRequest request = new() { StackId = stack.ToString() };
        return leader.CallAsync(
            invoker => new V1.GitStacks.GitStacksClient(invoker).PollGitAsync(request, cancellationToken: ct),
            _ =>
            {
                runner.FindWorker(stack)?.PollSoon();
                return Task.FromResult(new V1.PollGitResponse());
            },
            mayForward: true,
            ct
        );
    }
}
