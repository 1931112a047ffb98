using Cluster.Api.Codec;
using Cluster.Api.Errors;
using Cluster.Api.V1;
using Cluster.Control.Api;
using Cluster.Control.Production;
using Cluster.Manager.CertificateAuthority;
using Cluster.Manager.Routes;
using Cluster.Model.Objects;
using Cluster.Model.Parsing;
using Cluster.Store;
using Grpc.Core;
using Registry = Cluster.Model.Objects.Registry;

namespace Cluster.Manager.Api;

internal sealed partial class ControlService
{
    public required RouteSettingChanges RouteChanges { private get; init; }

    public override Task<UpdateClusterResponse> UpdateCluster(
        UpdateClusterRequest request,
        ServerCallContext context
    ) =>
        Replies.Of(async () =>
        {
            CancellationToken ct = context.CancellationToken;
            SettingsChange change = await ReadChangeAsync(request, ct);
            if (request.DryRun)
            {
                StoreSnapshot view = await control.ReadForUserAsync(ct);
                WorkingTransaction trial = new(view, view.Time);
                return new UpdateClusterResponse(DescribeSettings(change.Apply(trial).OrThrow()))
                {
                    Effects = { SettingEffects.Of(view, trial) },
                };
            }

            RequestId requestId = ReadRequestId(request.RequestId);
            Result<ClusterRecord> stored = await control.SubmitAsync(
                ActorOf(context),
                requestId,
                ClusterCommands.UpdateRequest,
                change.Apply,
                ct
            );
            return DescribeSettings(stored.OrThrow());
        });

    private async Task<SettingsChange> ReadChangeAsync(UpdateClusterRequest request, CancellationToken ct)
    {
        if (request.Spec is null)
        {
            throw Replies.Refused(ErrorKind.Invalid, "spec: missing");
        }

        return new(request.Version, request.Spec.ToModel(), UnlockKeys.New())
        {
            Registries = [.. request.Registries.Select(ReadRegistrySettings)],
            Routes = request.Routes is { } routes
                ? await RouteChanges.PrepareAsync(control.Committed.Current, routes, ct)
                : null,
        };
    }

    private static Registry ReadRegistrySettings(V1.Registry registry) =>
        registry is { User: "", Password: "", Logins.Count: 0 }
            ? registry.ToModel() with
            {
                Name = RegistryName.Parse(registry.Name).OrThrow(),
            }
            : throw Replies.Refused(ErrorKind.Invalid, "registries: set logins with SetRegistry");

    private static UpdateClusterResponse DescribeSettings(ClusterRecord cluster) =>
        new()
        {
            Cluster = cluster.ToPublicProto(),
            Routes = cluster.Routes.ToPublicProto(),
            Registries = { cluster.Registries.Select(RegistryCodec.ToPublicProto) },
        };
}
