using Cluster.Agent.Local;
using Cluster.Model;
using Cluster.Model.Specs;
using Cluster.Testing.Agent;
using Cluster.Testing.Control;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cluster.UnitTests.Agent.Local;

/// <summary>Containers of a machine in memory, with a real directory; the daemon that has them can be restarted.</summary>
internal sealed class LocalMachine : IAsyncDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("local-").FullName;
    private readonly CountingIds _ids = new();
    private CancellationTokenSource _stopping = new();
    private Task _running = Task.CompletedTask;

    public LocalMachine()
    {
        Runtime = new InMemoryContainerRuntime(Machine, TimeProvider.System);
        Containers = Open();
    }

    public SimulatedMachine Machine { get; } = new();

    public InMemoryContainerRuntime Runtime { get; }

    public InMemoryImageStore Images { get; } = new("lab/web:1");

    public LocalContainers Containers { get; private set; }

    public string StateDirectory => Path.Combine(_directory, "containers");

    private string BootMark => Path.Combine(_directory, "began");

    public static LocalContainerSpec Spec(string name, params string[] command) =>
        new() { Name = name, Container = new ContainerSpec { Image = "lab/web:1", Command = command.ToValueList() } };

    public async Task<ContainerKeeper> StartAsync(LocalContainerSpec spec, CancellationToken ct)
    {
        ContainerKeeper keeper = (await Containers.CreateAsync(spec, ct)).Value;
        await RunAsync(keeper, ct);
        return keeper;
    }

    public static async Task RunAsync(ContainerKeeper keeper, CancellationToken ct)
    {
        keeper.Change(static container => container.Start());
        await keeper.UntilAsync(static container => container.Status.State == LocalState.Running, ct);
    }

    public static async Task StopAsync(ContainerKeeper keeper, CancellationToken ct)
    {
        keeper.Change(static container => container.Stop(default));
        await keeper.UntilAsync(static container => container.Status is { State: LocalState.Exited, IsClear: true }, ct);
    }

    /// <param name="isReboot">The machine, too: what ran does not run any more.</param>
    public async Task RestartAsync(bool isReboot)
    {
        await StopAsync();
        if (isReboot)
        {
            File.Delete(BootMark);
            Runtime.Change(Machine.Restart);
        }

        Containers = Open();
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        _stopping.Dispose();
        Directory.Delete(_directory, recursive: true);
    }

    private LocalContainers Open()
    {
        _stopping = new CancellationTokenSource();
        LocalContainers containers = new(new LocalContainerOptions
        {
            StateDirectory = StateDirectory,
            BootMark = BootMark,
            VolumeDirectory = "/v",
            Runtime = Runtime,
            Images = Images,
            Networks = new InMemoryNetworkPlane(Machine, Runtime),
            Ids = _ids,
            TimeProvider = TimeProvider.System,
            Logger = NullLogger<LocalContainers>.Instance,
        });
        _running = containers.RunAsync(_stopping.Token);
        return containers;
    }

    private async Task StopAsync()
    {
        await _stopping.CancelAsync();
        await _running.ContinueWith(static _ => { }, CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
        Containers.Dispose();
    }
}
