using Xunit;

namespace Cluster.UnitTests.Agent.Standalone;

/// <summary>A test with a machine of its own. It waits for what happens, never for time.</summary>
public abstract class LocalMachineTest : IAsyncLifetime
{
    private readonly CancellationTokenSource _giveUp = new(TimeSpan.FromMinutes(1), TimeProvider.System);

    private protected LocalMachine Machine { get; } = new();

    protected CancellationToken Ct => _giveUp.Token;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await Machine.DisposeAsync();
        _giveUp.Dispose();
    }
}
