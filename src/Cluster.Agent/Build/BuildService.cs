using Cluster.Agent.Build.Transfer;
using Cluster.Agent.Standalone;
using Cluster.Api.Codec;
using Cluster.Api.Errors;
using Cluster.Api.V1;
using Google.Protobuf;
using Grpc.Core;
using static Cluster.Agent.Hosting.LocalRpcErrors;
using Task = System.Threading.Tasks.Task;

namespace Cluster.Agent.Build;

/// <summary>The gRPC service that builds images on this machine, on the daemon's local socket and on a manager's port.</summary>
internal sealed class BuildService(
    IImageBuilder builder, Standalone.StandaloneContainers containers, FileCache files, NewestImageLookup findNewestAsync) : Builds.BuildsBase
{
    public override async Task BuildImage(
        IAsyncStreamReader<BuildImageRequest> requestStream, IServerStreamWriter<BuildImageResponse> responseStream, ServerCallContext context)
    {
        CancellationToken ct = context.CancellationToken;
        if (!await requestStream.MoveNext(ct) || requestStream.Current.Start is not { } start)
            throw ClusterError.Invalid("the first message must contain the build request").ToRpcException();
        BuildRequest request = Read(start, ToModel);
        Runtime.RequestScope.Use(context);
        BuildImageResponse end;
        try
        {
            end = await GuardAsync(async () =>
            {
                BuildClient client = new(start, requestStream, responseStream, files, findNewestAsync);
                string digest = await builder.BuildAsync(request, client, containers, ct);
                foreach (string name in request.Names) containers.Events.Tell(ObjectEvent.OfImage("tag", digest, name));
                return new BuildImageResponse { Digest = digest, Warnings = { client.Warnings } };
            });
        }
        catch (StepFailedException e)
        {
            end = new BuildImageResponse { Error = e.Message, ExitCode = e.ExitCode };
        }

        await responseStream.WriteAsync(end, ct);
    }

    public override Task<CommitContainerResponse> CommitContainer(CommitContainerRequest request, ServerCallContext context) => GuardAsync(async () =>
    {
        CancellationToken ct = context.CancellationToken;
        await containers.WhenRunningAsync(ct);
        Standalone.StandaloneContainer container = containers.Find(request.Container).OrThrow().Container;
        return new CommitContainerResponse
        {
            Digest = await builder.CommitAsync(
                new CommitRequest(container.Id, container.ImageDigest, container.Spec.Container, request.Name)
                {
                    IsPaused = request.Pause && container.Status is { State: LocalState.Running, IsPaused: false },
                    Author = request.Author,
                    Comment = request.Comment,
                    Changes = request.Changes.ToValueList(),
                }, ct),
        };
    });

    public override Task<DescribeImageResponse> DescribeImage(DescribeImageRequest request, ServerCallContext context) => GuardAsync(async () =>
    {
        ImageDescription image = await builder.DescribeAsync(request.Reference, context.CancellationToken);
        return new DescribeImageResponse
        {
            Digest = image.Digest, Config = ByteString.CopyFrom(image.Config.Span), LayerSizes = { image.LayerSizes },
        };
    });

    public override Task<PruneStepsResponse> PruneSteps(PruneStepsRequest request, ServerCallContext context) => GuardAsync(async () =>
    {
        DateTimeOffset until = request.UntilTicks > 0 ? new ClusterTime(request.UntilTicks).ToUtc() : DateTimeOffset.MaxValue;
        await files.PruneAsync(until, context.CancellationToken);
        return new PruneStepsResponse { Ids = { await builder.ForgetStepsAsync(until, context.CancellationToken) } };
    });

    private static BuildRequest ToModel(BuildStart start) => new()
    {
        Dockerfile = start.Dockerfile.Length > 0 ? start.Dockerfile : "Dockerfile",
        Names = start.Names.ToValueList(),
        Arguments = Labels.From(start.Arguments),
        Labels = Labels.From(start.Labels),
        Target = start.Target,
        IsNew = start.NoCache,
        IsPulled = start.Pull,
        CacheFrom = start.CacheFrom.ToValueList(),
        Network = start.Network.ToModel("network"),
        NetworkName = start.NetworkName,
        SharedMemoryBytes = start.ShmBytes,
        ColorsErrors = start.ColorErrors,
        DeniesLoopback = start.DeniesLoopback,
        AllowsHostNetwork = start.AllowHostNetwork,
        Hosts = start.Hosts.ToValueList(),
        Platform = start.Platform,
        OptionalPlatforms = start.OptionalPlatforms.ToValueList(),
        IsInteractive = start.Interactive,
        DockerfileDirectory = start.Interactive ? start.DockerfileDirectory : "",
        NewStages = start.NoCacheStages.ToValueList(),
        Contexts = start.Contexts
            .Select(
                static context => new NamedContext(context.Name, context.Image + context.Directory, context.HasImage))
            .ToValueList(),
        IsCacheOnly = start.CacheOnly,
        ExportsFiles = start.ExportFiles,
    };
}
