using Cluster.Agent.Standalone;
using Cluster.Model;
using Cluster.Model.Specs;
using Cluster.Testing.Agent;
using Cluster.Testing.Control;
using Cluster.UnitTests.Cli.Fakes;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cluster.UnitTests.Agent.Standalone;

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

    public FakeVolumes Volumes { get; } = new();

    public StandaloneContainers Containers { get; private set; }

    public string StateDirectory => Path.Combine(_directory, "containers");

    private string BootMark => Path.Combine(_directory, "began");

    public static StandaloneSpec Spec(string name, params string[] command) =>
        new() { Name = name, Container = new ContainerSpec { Image = "lab/web:1", Command = command.ToValueList() } };

    public async Task<ContainerController> StartAsync(StandaloneSpec spec, CancellationToken ct)
    {
        ContainerController controller = (await Containers.CreateAsync(spec, ct)).Value;
        await RunAsync(controller, ct);
        return controller;
    }

    public static async Task RunAsync(ContainerController controller, CancellationToken ct)
    {
        controller.Change(static container => container.Start());
        await controller.UntilAsync(static container => container.Status.State == LocalState.Running, ct);
    }

    public static async Task StopAsync(ContainerController controller, CancellationToken ct)
    {
        controller.Change(static container => container.Stop(default));
        await controller.UntilAsync(static container => container.Status is { State: LocalState.Exited, IsClear: true }, ct);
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

    private StandaloneContainers Open()
    {
        _stopping = new CancellationTokenSource();
        StandaloneContainers containers = new(new StandaloneOptions
        {
            StateDirectory = StateDirectory,
            BootMark = BootMark,
            VolumeDirectory = "/v",
            Runtime = Runtime,
            Images = Images,
            Volumes = Volumes,
            Networks = new InMemoryNetworkDriver(Machine, Runtime),
            Ids = _ids,
            TimeProvider = TimeProvider.System,
            Logger = NullLogger<StandaloneContainers>.Instance,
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
