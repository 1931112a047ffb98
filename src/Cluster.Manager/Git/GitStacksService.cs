using Cluster.Api.Codec;
using Cluster.Api.Errors;
using Cluster.Control.Api;
using Cluster.Control.Git;
using Cluster.Manager.Api;
using Cluster.Manager.Authorization;
using Cluster.Manager.EventLoop;
using Cluster.Model.Git;
using Cluster.Model.Objects;
using Cluster.Store;
using Grpc.Core;

namespace Cluster.Manager.Git;

/// <summary>The API for stacks that follow Git. Writes are commands of <see cref="GitSourceCommands"/>.</summary>
internal sealed class GitStacksService(
    ManagerEventLoop control,
    GitSyncRunner runner,
    Authorizer authorizer,
    IIdSource ids
) : V1.GitStacks.GitStacksBase
{
    public override Task<V1.Stack> FollowGit(V1.FollowGitRequest request, ServerCallContext context) =>
        Replies.Of(() =>
        {
            GitSource source = request.Source?.ToModel() ?? throw Replies.Refused(ErrorKind.Invalid, "source: missing");
            Caller caller = authorizer.CallerOf(context);
            string follower = caller.Scope is null ? "" : caller.Identity.ToString();
            return SubmitAsync(context, request.RequestId, GitSourceCommands.FollowRequest, tx =>
                GitSourceCommands.Follow(tx, request.Stack, source, ids, follower)
            );
        });

    public override Task<V1.Stack> SteerGit(V1.SteerGitRequest request, ServerCallContext context) =>
        Replies.Of(() =>
        {
            StackId id = IdOf(request.StackId);
            Func<WorkingTransaction, Result<StackRecord>> command = request.Action switch
            {
                V1.GitAction.Sync => tx => GitSourceCommands.Sync(tx, id, request.Prune),
                V1.GitAction.Resume => tx => GitSourceCommands.Resume(tx, id, request.Prune),
                V1.GitAction.Pause => tx => GitSourceCommands.Pause(tx, id),
                V1.GitAction.Unfollow => tx => GitSourceCommands.Unfollow(tx, id),
                _ => throw Replies.Refused(ErrorKind.Invalid, "action: must be sync, pause, resume or unfollow"),
            };
            return SubmitAsync(context, request.RequestId, GitSourceCommands.SteerRequest, command);
        });

    public override Task<V1.GitProgress> GetGitProgress(V1.GetGitProgressRequest request, ServerCallContext context)
    {
        GitStackWorker? worker = runner.FindWorker(IdOf(request.StackId));
        return Task.FromResult(worker?.ReadProgress(request.Attempt, request.FromLine) ?? new V1.GitProgress());
    }

    /// <summary>A worker that does not exist yet polls when it starts.</summary>
    public override Task<V1.PollGitResponse> PollGit(V1.PollGitRequest request, ServerCallContext context)
    {
        runner.FindWorker(IdOf(request.StackId))?.PollSoon();
        return Task.FromResult(new V1.PollGitResponse());
    }

    private static StackId IdOf(string text) => new(ControlService.ReadId(text, "stack_id"));

    private async Task<V1.Stack> SubmitAsync(
        ServerCallContext context,
        string requestId,
        RequestKind<StackRecord> kind,
        Func<WorkingTransaction, Result<StackRecord>> command
    )
    {
        string actor = authorizer.CallerOf(context).Actor;
        RequestId id = ControlService.ReadRequestId(requestId);
        Result<StackRecord> stack = await control.SubmitAsync(actor, id, kind, command, context.CancellationToken);
        return stack.OrThrow().ToProto();
    }
}
