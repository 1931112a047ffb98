using Cluster.Api.Errors;
using Cluster.Api.V1;
using Cluster.Control.Volumes;
using Grpc.Core;

namespace Cluster.Manager.Api;

/// <summary>The calls with which a command replaces the files of a volume that is in use.</summary>
internal sealed partial class ControlService
{
    public override Task<RestartVolumeTasksResponse> RestartVolumeTasks(
        RestartVolumeTasksRequest request,
        ServerCallContext context
    ) =>
        Replies.Of(async () =>
        {
            NodeId node = FindHome(await control.ReadForUserAsync(context.CancellationToken), request.Node);
            Result<IReadOnlyList<string>> services = await control.SubmitAsync(
                ActorOf(context),
                transaction =>
                    VolumeRestoreCommands.RestartTasks(transaction, request.Name, node, ids, request.Planned),
                context.CancellationToken
            );
            return new RestartVolumeTasksResponse { Services = { services.OrThrow() } };
        });

    public override Task<NoteVolumeRestoreResponse> NoteVolumeRestore(
        NoteVolumeRestoreRequest request,
        ServerCallContext context
    ) =>
        Replies.Of(async () =>
            new NoteVolumeRestoreResponse
            {
                Volume = await ChangeVolumeAsync(request.Node, context, (transaction, node) =>
                    VolumeRestoreCommands.NoteRestore(transaction, request.Name, node)
                ),
            }
        );
}
