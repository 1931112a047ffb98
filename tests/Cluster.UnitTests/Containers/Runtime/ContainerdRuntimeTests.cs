using Cluster.Agent.Runtime;
using Cluster.Containers.Containerd;
using Cluster.Containers.Runtime;
using Cluster.Containers.Wire.Tasks;
using Cluster.Model.Ids;
using Cluster.Rpc.Server;
using Google.Protobuf;
using Google.Protobuf.WellKnownTypes;
using Grpc.Core;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;
using Status = Cluster.Containers.Wire.Tasks.Status;

namespace Cluster.UnitTests.Containers.Runtime;

public sealed class ContainerdRuntimeTests : IDisposable
{
    private readonly TemporaryDirectory _temporary = new();

    public void Dispose() => _temporary.Dispose();

    [Fact]
    public async Task A_stop_fails_when_containerd_goes_away_before_the_container_has_ended()
    {
        ServerServiceDefinition.Builder containerd = ServerServiceDefinition.CreateBuilder();
        Answer<GetRequest, GetResponse>(containerd, "Get", _ => Is(Status.Running));
        Answer<KillRequest, Empty>(containerd, "Kill", _ => Task.FromResult(new Empty()));
        Answer<WaitRequest, WaitResponse>(
            containerd, "Wait", _ => throw new RpcException(new Grpc.Core.Status(StatusCode.Unavailable, "restarting")));
        StopOptions options = new("SIGTERM", TimeSpan.FromHours(1));
        RuntimeException error = await FailsAsync(containerd, TimeProvider.System, runtime =>
            runtime.StopAsync(new TaskId(1), options, CancellationToken.None));
        Assert.True(error.IsTemporary);
    }

    /// <summary>There is one place for starts, so the second would wait for ever.</summary>
    [Fact]
    public async Task A_start_that_hangs_fails_and_leaves_its_place_to_others()
    {
        ServerServiceDefinition.Builder containerd = ServerServiceDefinition.CreateBuilder();
        Answer<GetRequest, GetResponse>(containerd, "Get", _ => Is(Status.Created));
        Answer<StartRequest, StartResponse>(containerd, "Start", async ct =>
        {
            await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, ct);
            return new StartResponse();
        });
        RuntimeException error = await FailsAsync(containerd, new FastTime(), async runtime =>
        {
            await Assert.ThrowsAsync<RuntimeException>(() => runtime.StartAsync(new TaskId(1), CancellationToken.None));
            await runtime.StartAsync(new TaskId(2), CancellationToken.None);
        });
        Assert.Equal(("the container was not started within 5 minutes: its runtime does not respond", false), (error.Message, error.IsTemporary));
    }

    /// <summary>It would not answer when it is told to end its container either.</summary>
    [Fact]
    public async Task A_container_can_be_stopped_when_its_shim_hangs()
    {
        List<TaskId> killed = [];
        ServerServiceDefinition.Builder containerd = ServerServiceDefinition.CreateBuilder();
        Answer<GetRequest, GetResponse>(containerd, "Get", _ => killed.Count == 0
            ? Is(Status.Unknown)
            : throw new RpcException(new Grpc.Core.Status(StatusCode.NotFound, "gone")));
        StopOptions options = new(null, TimeSpan.Zero);
        await WithRuntimeAsync(containerd, new FastTime(), runtime => runtime.StopAsync(new TaskId(1), options, CancellationToken.None), killed.Add);
        Assert.Equal([new TaskId(1)], killed);
    }

    /// <summary>On a busy machine: containerd waits 2 s for a shim, and then does not know.</summary>
    [Fact]
    public async Task A_container_is_not_taken_for_gone_while_its_shim_is_silent()
    {
        int asked = 0;
        ServerServiceDefinition.Builder containerd = ServerServiceDefinition.CreateBuilder();
        Answer<ListTasksRequest, ListTasksResponse>(
            containerd, "List", _ => Task.FromResult(new ListTasksResponse { Tasks = { new Process { Id = "silent" } } }));
        Answer<GetRequest, GetResponse>(containerd, "Get", _ => Is(++asked < 3 ? Status.Unknown : Status.Running));
        await using RpcServer server = await StartAsync(containerd);
        using ContainerdClient client = new(Socket, "test");
        Process found = Assert.Single(await new TaskCalls(client, new FastTime()).ListPatientlyAsync(CancellationToken.None));
        Assert.Equal((Status.Running, 3), (found.Status, asked));
    }

    private string Socket => _temporary.File("containerd.sock");

    private async Task<RpcServer> StartAsync(ServerServiceDefinition.Builder containerd)
    {
        RpcServer server = new(new RpcServerOptions { Endpoints = [RpcEndpoint.Unix(Socket)], Services = [containerd.Build()] });
        await server.StartAsync(CancellationToken.None);
        return server;
    }

    private Task<RuntimeException> FailsAsync(
        ServerServiceDefinition.Builder containerd, TimeProvider time, Func<ContainerdRuntime, Task> operation) =>
        Assert.ThrowsAsync<RuntimeException>(() => WithRuntimeAsync(containerd, time, operation));

    private async Task WithRuntimeAsync(
        ServerServiceDefinition.Builder containerd, TimeProvider time, Func<ContainerdRuntime, Task> operation, Action<TaskId>? killShim = null)
    {
        await using RpcServer server = await StartAsync(containerd);
        using ContainerdClient client = new(Socket, "test");
        MountMaker mounts = new(null!, null!, null!, null!, null!) { Anonymous = null!, Takeovers = new("/nonexistent", null!, null!) };
        using ContainerdRuntime runtime = new(
            client, null!, null!, mounts, new TaskCalls(client, time), null!, null!, null!, null!, null!, null!, null!, null!, null!, null!,
            new Cgroups("test", isV2: true), null!, killShim!, Spec.SpecFixture.Host, 1, time, NullLogger<ContainerdRuntime>.Instance)
        {
            RetainedLogs = null!,
            Guard = new(new Cgroups("test", isV2: true), time, NullLogger<global::Cluster.Containers.Pressure.NodeGuard>.Instance),
        };
        await operation(runtime);
    }

    private static Task<GetResponse> Is(Status status) => Task.FromResult(new GetResponse { Process = new Process { Status = status } });

    private static void Answer<TRequest, TResponse>(
        ServerServiceDefinition.Builder service, string method, Func<CancellationToken, Task<TResponse>> answer)
        where TRequest : class, IMessage<TRequest>, new()
        where TResponse : class, IMessage<TResponse>, new()
    {
        UnaryServerMethod<TRequest, TResponse> handler = (_, context) => answer(context.CancellationToken);
        service.AddMethod(
            new Method<TRequest, TResponse>(
                MethodType.Unary, "containerd.services.tasks.v1.Tasks", method, Marshaller<TRequest>(), Marshaller<TResponse>()),
            handler);
    }

    private static Marshaller<T> Marshaller<T>()
        where T : class, IMessage<T>, new() => Marshallers.Create(message => message.ToByteArray(), new MessageParser<T>(() => new T()).ParseFrom);
}
