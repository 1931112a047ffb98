using Cluster.Api.V1;
using Cluster.Rpc;
using Cluster.UnitTests.Build;
using Cluster.UnitTests.Manager;
using Grpc.Core;
using Xunit;
using ControlClient = Cluster.Api.V1.Control.ControlClient;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Scopes;

/// <summary>A manager with <see cref="TwoStacks"/>, and connections of scoped identities to it.</summary>
public sealed class ScopedManager : IAsyncLifetime, IAsyncDisposable
{
    private readonly List<RpcChannel> _channels = [];

    internal FakeBuildHost Builds { get; } = new();

    internal RunningManager Manager { get; private set; } = null!;

    internal TwoStacks Stacks { get; private set; } = null!;

    internal RpcChannel Root => _channels[0];

    public static async Task<ScopedManager> StartAsync()
    {
        ScopedManager started = new();
        await started.InitializeAsync();
        return started;
    }

    /// <summary>Asserts that the call is denied with these words.</summary>
    public static Task AssertDeniedAsync<T>(
        AsyncUnaryCall<T> call,
        string words,
        StatusCode code = StatusCode.PermissionDenied
    ) => AssertDeniedAsync(call.ResponseAsync, words, code);

    public static async Task AssertDeniedAsync(Task call, string words, StatusCode code = StatusCode.PermissionDenied)
    {
        RpcException error = await Assert.ThrowsAsync<RpcException>(() => call);
        Assert.Contains(words, error.Status.Detail, StringComparison.Ordinal);
        Assert.Equal(code, error.StatusCode);
    }

    public async Task InitializeAsync()
    {
        Manager = await RunningManager.StartAsync(imageServices: Builds.Services);
        _channels.Add(Manager.Connect(Manager.ManagerCertificate));
        Stacks = await TwoStacks.DeployAsync(new ControlClient(Root));
    }

    /// <summary>Connects as an operator of the stacks <c>staging*</c>.</summary>
    public async Task<ControlClient> ControlAsync(params string[] grants) =>
        new(await ConnectAsync(UserRole.Operator, "staging*", grants));

    public async Task<RpcChannel> ConnectAsync(
        UserRole role = UserRole.Operator,
        string? stack = "staging*",
        params string[] grants
    )
    {
        _channels.Add(Manager.Connect(await Stacks.IssueAsync(role, stack, grants)));
        return _channels[^1];
    }

    public async Task DisposeAsync()
    {
        foreach (RpcChannel channel in _channels)
        {
            await channel.DisposeAsync();
        }

        await Manager.DisposeAsync();
        await Builds.DisposeAsync();
    }

    async ValueTask IAsyncDisposable.DisposeAsync() => await DisposeAsync();
}
