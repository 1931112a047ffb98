using Cluster.Api.V1;
using Google.Protobuf;
using Grpc.Core;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Cli.Fakes;

/// <summary>Takes what is to be built, and answers as it is told.</summary>
internal sealed class FakeBuilds : Builds.BuildsBase
{
    private const string Config = """
        {
          "config": {"Env": ["A=1"]},
          "history": [{"created_by": "COPY . /app", "created": "2026-01-02T03:04:05Z"}, {"created_by": "CMD run", "empty_layer": true}]
        }
        """;

    public static readonly string Digest = "sha256:" + new string('a', 64);

    public BuildStart? Start { get; private set; }

    public byte[] Archive { get; private set; } = [];

    public string Context => System.Text.Encoding.UTF8.GetString(Archive);

    public CommitContainerRequest? Committed { get; private set; }

    /// <summary>Of the command; 0: it succeeds.</summary>
    public int ExitCode { get; set; }

    /// <summary>A caller is asked these if it is interactive, or has further directories.</summary>
    public List<BuildQuestion> Questions { get; } = [];

    public List<BuildReply> Replies { get; } = [];

    public override async Task BuildImage(
        IAsyncStreamReader<BuildImageRequest> requestStream, IServerStreamWriter<BuildImageResponse> responseStream, ServerCallContext context)
    {
        using MemoryStream data = new();
        await foreach (BuildImageRequest request in requestStream.ReadAllAsync(context.CancellationToken))
        {
            Start = request.Start ?? Start;
            data.Write(request.Data.Span);
            if (request.Reply is { } reply) Replies.Add(reply);
            if ((Start?.Interactive != true && request.Reply is null) || !request.Data.IsEmpty) continue;
            int asked = Start!.Interactive ? Replies.Count : Replies.Count - 1; // a plain caller ends its context so
            if (asked == Questions.Count) break;
            await responseStream.WriteAsync(new BuildImageResponse { Question = Questions[asked] });
        }

        Archive = data.ToArray();
        await responseStream.WriteAsync(new BuildImageResponse { Output = ByteString.CopyFromUtf8("Step 1/1 : FROM lab/web:1\n") });
        await responseStream.WriteAsync(
            ExitCode == 0 ? new BuildImageResponse { Digest = Digest } : new BuildImageResponse { Error = "it failed", ExitCode = ExitCode });
    }

    public override Task<CommitContainerResponse> CommitContainer(CommitContainerRequest request, ServerCallContext context)
    {
        Committed = request;
        return Task.FromResult(new CommitContainerResponse { Digest = Digest });
    }

    public override Task<PruneStepsResponse> PruneSteps(PruneStepsRequest request, ServerCallContext context) =>
        Task.FromResult(new PruneStepsResponse { Ids = { request.UntilTicks == 0 ? ["build-step-1", "build-step-2"] : ["build-step-1"] } });

    /// <summary>All are alike.</summary>
    public override Task<DescribeImageResponse> DescribeImage(DescribeImageRequest request, ServerCallContext context) =>
        request.Reference.Contains("none", StringComparison.Ordinal)
            ? throw new RpcException(new Status(StatusCode.NotFound, $"No such image: {request.Reference}"))
            : Task.FromResult(new DescribeImageResponse { Digest = Digest, Config = ByteString.CopyFromUtf8(Config), LayerSizes = { 100, 7 } });
}
