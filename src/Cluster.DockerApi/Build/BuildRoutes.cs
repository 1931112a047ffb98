using Cluster.Api.V1;
using Cluster.DockerApi.Containers;
using Cluster.DockerApi.Images;
using Cluster.DockerApi.Services;
using Cluster.Rpc;
using Google.Protobuf;
using Grpc.Core;

namespace Cluster.DockerApi.Build;

/// <summary>Serves <c>/build</c>, as clients without buildx use it, and <c>/commit</c>.</summary>
internal sealed class BuildRoutes(NodeConnection node)
{
    private const string LoginsHeader = "X-Registry-Config";
    private const int PartBytes = 256 << 10;

    private readonly StandaloneContainerClient _own = new(node);

    public void AddTo(Router router)
    {
        router.Post("/build", BuildAsync);
        router.Post("/build/prune", PruneAsync);
        router.Post("/commit", _own.Answer(CommitAsync));
    }

    /// <summary>The build cache has no other use, so <c>all</c> makes no difference.</summary>
    private async Task PruneAsync(ApiCall call)
    {
        foreach (string size in (string[])["keep-storage", "reserved-space", "max-used-space", "min-free-space"])
            if (call.Query(size) is not ("" or "0"))
                throw ApiException.Invalid($"{size}: the build cache is pruned by age: filter by until");
        PruneFilter filter = new(call, node.Clock);
        IEnumerable<string> forgotten = [];
        if (filter.Allows(Model.Specs.Labels.Empty, createdAtTicks: 0))
            forgotten = (await node.Builds.PruneStepsAsync(new PruneStepsRequest { UntilTicks = filter.Until.Ticks }, node.Soon(call.Ct))).Ids;
        await call.ReplyAsync(new JsonObject { ["CachesDeleted"] = JsonText.Of(forgotten), ["SpaceReclaimed"] = 0 });
    }

    private async Task BuildAsync(ApiCall call)
    {
        BuildStart start = BuildQuery.Read(call);
        start.Logins.Add(RegistryLogins.AllOf(call.Header(LoginsHeader)));
        using AsyncDuplexStreamingCall<BuildImageRequest, BuildImageResponse> building = node.Builds.BuildImage(cancellationToken: call.Ct);
        BuildAnswer answer = new(call, isQuiet: call.Flag("q"));
        bool ignoresCacheFrom = start.CacheFrom.Count == 0 && BuildQuery.CacheSourcesOf(call).Length > 0;
        try
        {
            await RequestParts.SendAsync(
                building.RequestStream, new BuildImageRequest { Start = start }, call.OpenBody(), PartBytes,
                static part => new BuildImageRequest { Data = ByteString.CopyFrom(part.Span) }, call.Ct);
            if (ignoresCacheFrom) await answer.PrintAsync("[Warning] cache-from has no effect: the node uses its own cache\n"u8.ToArray());
            while (await building.ResponseStream.MoveNext(call.Ct))
            {
                BuildImageResponse news = building.ResponseStream.Current;
                if (news.Output.Length > 0) await answer.PrintAsync(news.Output.Memory);
                if (news.Error.Length > 0) await answer.FailAsync(news.Error, news.ExitCode);
                if (news.Digest.Length > 0) await answer.EndAsync(news.Digest, start.Names);
            }
        }
        catch (RpcException e) when (e.StatusCode is StatusCode.FailedPrecondition or StatusCode.Unavailable or StatusCode.InvalidArgument)
        {
            await answer.FailAsync(e.Status.Detail, exitCode: 1);
        }
    }

    private async Task CommitAsync(ApiCall call)
    {
        new JsonFields(await call.BodyAsync()).RefuseRest( // clients say by changes what is to be otherwise
            "Cmd", "Entrypoint", "Env", "ExposedPorts", "Healthcheck", "OnBuild", "StopSignal", "User",
            "Volumes", "WorkingDir");
        CommitContainerRequest request = new()
        {
            Container = call.Query("container"),
            Name = ImageChangeRoutes.NewName(call),
            Author = call.Query("author"),
            Comment = call.Query("comment"),
            Changes = { call.Queries("changes").SelectMany(static lines => lines.Split('\n')).Where(static line => line.Trim().Length > 0) },
            Pause = call.Query("pause").Length == 0 || call.Flag("pause"),
        };
        CommitContainerResponse made = await node.Builds.CommitContainerAsync(request, cancellationToken: call.Ct);
        await call.ReplyAsync(new JsonObject { ["Id"] = made.Digest }, 201);
    }
}
