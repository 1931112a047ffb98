using Cluster.Api.Codec;
using Cluster.Api.Errors;
using Cluster.Control.OneOffs;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Grpc.Core;

namespace Cluster.Manager.Api;

/// <summary>The API call behind <c>cluster service run</c>.</summary>
internal sealed partial class ControlService
{
    public override Task<V1.CreateOneOffTaskResponse> CreateOneOffTask(
        V1.CreateOneOffTaskRequest request,
        ServerCallContext context
    ) =>
        Replies.Of(async () =>
        {
            OneOffRequest wanted = ReadOneOff(request);
            Result<ServiceRecord> job = await control.SubmitAsync(
                ActorOf(context),
                ReadRequestId(request.RequestId),
                OneOffCommands.CreateRequest,
                transaction => OneOffCommands.Create(transaction, wanted, ids),
                context.CancellationToken
            );
            return new V1.CreateOneOffTaskResponse { Job = job.OrThrow().ToProto() };
        });

    private static OneOffRequest ReadOneOff(V1.CreateOneOffTaskRequest request)
    {
        OneOffRequest wanted = new(request.Service)
        {
            Args = request.Args.ToValueList(),
            Env = request.Env.ToValueList(),
            User = request.User,
            WorkingDirectory = request.WorkingDirectory,
            Image = request.Image?.ToModel(),
            Constraints = request.Constraints.ToValueList(),
            HasTerminal = request.Tty,
            OmitsVolumes = request.NoVolumes,
            OmitsInit = request.NoInit,
        };
        bool replacesEntrypoint = request.NoEntrypoint || request.Entrypoint.Count > 0;
        return replacesEntrypoint ? wanted with { Entrypoint = request.Entrypoint.ToValueList() } : wanted;
    }
}
