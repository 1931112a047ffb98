using System.Collections.Concurrent;
using Cluster.Agent.Build;
using Cluster.Agent.Networking;
using Cluster.Agent.Runtime;
using Cluster.Model.Naming;
using Cluster.Model.Parsing;
using Cluster.Model.Validation;
using Grpc.Core;
using Microsoft.Extensions.Logging;

namespace Cluster.Agent.Standalone;

/// <summary>
/// Manages the containers that users run directly on this machine, whether or not it is in a cluster. The constructor
/// loads them and hides them from the cluster's agent. <see cref="RunAsync"/> runs their controllers, and leaves the
/// containers running when it is cancelled.
/// </summary>
public sealed partial class StandaloneContainers : IDisposable
{
    /// <summary>How long to wait for containerd after startup, and how often to retry.</summary>
    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(10), RetryPeriod = TimeSpan.FromSeconds(1);

    private readonly StandaloneOptions _options;
    private readonly StandaloneContainerStore _files;
    private readonly SharedNetworks _networks;
    private readonly ConcurrentDictionary<TaskId, ContainerController> _keepers = new();
    private readonly IReadOnlyDictionary<TaskId, string> _unreadable;
    private readonly ConcurrentDictionary<TaskId, Task> _looking = new();
    private readonly Lock _naming = new();
    private readonly TaskCompletionSource<CancellationToken> _running = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <exception cref="IOException">The stored state cannot be read.</exception>
    public StandaloneContainers(StandaloneOptions options)
    {
        _options = options;
        _files = new StandaloneContainerStore(options.StateDirectory);
        _networkFiles = new LocalNetworkFiles(Path.Combine(options.StateDirectory, "networks"));
        (_made, IReadOnlyDictionary<NetworkId, string> unreadable) = _networkFiles.Load();
        foreach ((NetworkId id, string reason) in unreadable) LogUnreadableNetwork(options.Logger, id, options.StateDirectory, reason);
        _cluster = new ClusterAttachments(options.Ids, options.TimeProvider);
        _networks = new SharedNetworks(options.Networks, _cluster, () => _made, FindById);
        Events = new LocalEvents(options.TimeProvider);
        Tasks = new LocalTaskContainers(Events);
        (IReadOnlyList<StandaloneContainer> stored, _unreadable) = _files.Load();
        foreach ((TaskId id, string reason) in _unreadable) LogUnreadable(options.Logger, id, options.StateDirectory, reason);
        foreach (StandaloneContainer container in stored)
            _keepers[container.Id] = new ContainerController(container, options, _files, _networks, Events);
        foreach (StandaloneContainer container in stored.Where(static container => container.IsAlive)) _networks.Remember(container);

        RuntimeOfCluster = new ClusterRuntime(options.Runtime, id => _keepers.ContainsKey(id) || _unreadable.ContainsKey(id));
    }

    /// <summary>The runtime for the cluster's agent, with standalone containers hidden.</summary>
    public IContainerRuntime RuntimeOfCluster { get; }

    public INetworkDriver NetworksOfCluster => _networks;

    /// <summary>Returns the published ports of running containers, which are unavailable to others.</summary>
    public IEnumerable<int> PortsOf(PortProtocol protocol) =>
        All.Select(static controller => controller.Container).Where(static container => container.Status.State == LocalState.Running)
            .SelectMany(container => FindById(container.NetworkOwner)?.Spec.Ports ?? [])
            .Where(port => port.Protocol == protocol).Select(static port => port.PublishedPort).Distinct().Order();

    /// <summary>
    /// Returns the resources left for the cluster after the reservations of running and restarting containers.
    /// </summary>
    /// <param name="machine">The machine's total resources.</param>
    public Resources LeftOf(Resources machine)
    {
        Resources left = All.Select(static controller => controller.Container).Where(static container => container.IsAlive)
            .Aggregate(machine, static (left, container) => left - container.Spec.Resources.Reservations);
        return new Resources(Math.Max(0, left.NanoCpus), Math.Max(0, left.MemoryBytes));
    }

    /// <summary>
    /// The images and volumes to keep for the containers, including those that never ran. A container that is being
    /// removed needs none.
    /// </summary>
    public IEnumerable<ContainerNeeds> Needs =>
    [
        .. All.Select(static controller => controller.Container)
            .Select(static container => container.Status.State != LocalState.Removing ? container.Needs : new ContainerNeeds(container.Id, [], [])),
        .. _unreadable.Keys.Select(static id => new ContainerNeeds(id, [], []) { IsUnknown = true }),
    ];

    internal LocalEvents Events { get; }

    internal LocalTaskContainers Tasks { get; }

    internal ILocalRuntime Runtime => _options.Runtime;

    internal IIdSource Ids => _options.Ids;

    internal TimeProvider TimeProvider => _options.TimeProvider;

    public static ServerServiceDefinition Bind(StandaloneContainers containers) =>
        Api.V1.LocalContainers.BindService(new StandaloneContainerService(containers));

    public static ServerServiceDefinition BindNetworks(StandaloneContainers containers) =>
        Api.V1.LocalNetworks.BindService(new LocalNetworkService(containers));

    /// <summary>Runs until it is cancelled.</summary>
    public async Task RunAsync(CancellationToken ct)
    {
        IReadOnlyDictionary<TaskId, RuntimeTask> found = await FindAsync(ct);
        bool isNewBoot = !File.Exists(_options.BootMark);
        foreach (ContainerController step in _keepers.Values.Where(static controller => StepContainer.Is(controller.Container.Spec)))
            step.Change(static container => container.Remove(withVolumes: true)); // whoever waited for it has gone
        foreach (ContainerController controller in _keepers.Values) await NameVolumesAsync(controller, ct);
        foreach (ContainerController controller in _keepers.Values)
            LookAfter(controller, controller.AdoptAsync(found.GetValueOrDefault(controller.Container.Id), isNewBoot, ct), ct);

        await File.WriteAllTextAsync(_options.BootMark, "", ct);
        _running.SetResult(ct);
        await Task.Delay(Timeout.InfiniteTimeSpan, _options.TimeProvider, ct)
            .ContinueWith(static _ => { }, CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
        await Task.WhenAll(_looking.Values);
        ct.ThrowIfCancellationRequested();
    }

    /// <summary>Sorted by name.</summary>
    internal IReadOnlyList<ContainerController> All =>
        [.. _keepers.Values.Where(static controller => !controller.IsGone)
            .OrderBy(static controller => controller.Container.Name, StringComparer.Ordinal)];

    /// <param name="name">A name, id or id prefix.</param>
    internal Result<ContainerController> Find(string name) => NameSearch.Find(
        All, name, static controller => controller.Container.Name, static controller =>
            controller.Container.Id.ToString(), $"No such container: {name}");

    private StandaloneContainer? FindById(TaskId id) =>
        _keepers.GetValueOrDefault(id)?.Container is { Status.State: not LocalState.Removing } container ? container : null;

    internal async Task<Result<ContainerController>> CreateAsync(StandaloneSpec spec, CancellationToken ct)
    {
        CancellationToken running = await WhenRunningAsync(ct);
        if (StandaloneSpecValidator.Validate(spec) is { } wrong) return wrong;
        ImageReference image = ImageReference.Parse(spec.Container.Image).Value;
        IReadOnlyList<ImageInfo> images = await _options.Images.ListAsync(ct);
        ImageInfo? known = images.FirstOrDefault(known => image.Digest is { } digest ? known.Digest == digest : known.Reference == image.Familiar)
            ?? (image.Id is { } id ? images.FirstOrDefault(known => known.Digest.StartsWith(id, StringComparison.Ordinal)) : null);
        if (known is null) return ClusterError.NotFound($"No such image: {spec.Container.Image}");
        string exact = $"{image.FamiliarName}@{known.Digest}";
        if (spec.PublishesAll)
        {
            spec = FreePorts.AddExposed(spec, await _options.Runtime.ReadPortsAsync(exact, ct));
            if (StandaloneSpecValidator.Validate(spec) is { } tooMany) return tooMany;
        }

        Result<ValueList<Mount>> shared = await ReadSharedAsync(spec, ct);
        if (shared.Error is { } missing) return missing;
        ValueList<string> process = await _options.Runtime.ReadProcessAsync(spec.Container with { Image = exact }, ct);
        StandaloneContainer unnamed =
            new(new TaskId(_options.Ids.Next()), spec, known.Digest, default, new LocalStatus()) { SharedMounts = shared.Value };
        ValueList<Mount> volumes = await _options.Runtime.NameVolumesAsync(unnamed.PlanIn(NoNetwork), ct);
        return Add(unnamed.Id, spec, known.Digest, running, unnamed.WithNamed(volumes).SharedMounts, process);
    }

    private Result<ContainerController> Add(
        TaskId id,
        StandaloneSpec spec,
        string imageDigest,
        CancellationToken running,
        ValueList<Mount> shared = default,
        ValueList<string> process = default)
    {
        if (spec.Name.Length == 0) spec = spec with { Name = GeneratedName.Of(spec.Container.Image, id.Value, "container") };
        ContainerController controller;
        lock (_naming)
        {
            if (Taken(spec.Name) is { } taken) return taken;
            spec = spec with { Ports = FreePorts.Choose(spec.Ports, All.SelectMany(static other => other.Container.Spec.Ports)) };
            Result<string> network = IdOf("network", spec.NetworkOf, static other => other.NetworkOwner),
                processes = IdOf("pid", spec.ProcessesOf, static other => other.Id);
            if ((network.Error ?? processes.Error) is { } missing) return missing;
            spec = spec with { NetworkOf = network.Value, ProcessesOf = processes.Value };

            StandaloneContainer container = new(
                id, spec, imageDigest, ClusterTime.FromUtc(_options.TimeProvider.GetUtcNow()), new LocalStatus { IsClear = true })
            {
                SharedMounts = shared,
                Process = process,
            };
            Result<StandaloneContainer> placed = LocalNetworkRules.Place(
                container, _made, All.Select(static other => other.Container), IsInCluster);
            if (placed.Error is { } error) return error;
            if (LocalLinks.Check(placed.Value, [.. All.Select(static other => other.Container)]) is { } wrong) return wrong;
            _files.Write(placed.Value);
            _keepers[id] = controller = new ContainerController(placed.Value, _options, _files, _networks, Events);
            Events.Tell(LocalAction.Create, placed.Value);
        }

        LookAfter(controller, Task.CompletedTask, running);
        return controller;
    }

    /// <summary>
    /// Resolves the container whose namespace is to be shared; an empty name means none. The error is not NotFound,
    /// which would mean a missing image.
    /// </summary>
    private Result<string> IdOf(string what, string name, Func<StandaloneContainer, TaskId> idOf)
    {
        if (name.Length == 0) return "";
        Result<ContainerController> other = Find(name);
        return other.Error is { } missing
            ? ClusterError.Invalid($"{what} container:{name}: {missing.Message}") : idOf(other.Value.Container).ToString();
    }

    /// <summary>Asks a container to run, with a free port of each of its ranges. Null: it starts.</summary>
    internal ClusterError? Start(ContainerController controller)
    {
        lock (_naming)
        {
            StandaloneContainer before = controller.Container;
            IEnumerable<LocalPort> held =
                All.Where(other => other != controller).Select(static other => other.Container)
                .Where(static other => other.IsAlive || !other.Status.IsClear)
                .Concat(Tasks.All.Where(static task => task.IsAlive)).SelectMany(static other => other.Spec.Ports);
            Result<ValueList<LocalPort>> ports =
                before.IsAlive ? before.Spec.Ports : FreePorts.ChooseInRanges(before.Spec.Ports, held);
            if (ports.Error is { } exhausted) return exhausted;
            controller.Change(now => (now with { Spec = now.Spec with { Ports = ports.Value } }).Start());
            return controller.Container is { Status: { State: LocalState.Removing, IsStopped: true } }
                || before.Status.State == LocalState.Removing
                ? ClusterError.FailedPrecondition(
                    $"container {before.Name} is marked for removal and cannot be started")
                : null;
        }
    }

    /// <summary>Returns null on success.</summary>
    internal ClusterError? Rename(ContainerController controller, string name)
    {
        if (name.Length == 0) return ClusterError.Invalid("a container needs a name");
        if (StandaloneSpecValidator.Validate(controller.Container.Spec with { Name = name }) is { } wrong) return wrong;
        lock (_naming)
        {
            if (Taken(name) is { } error) return error;
            controller.Rename(name);
            return null;
        }
    }

    internal async Task<CancellationToken> WhenRunningAsync(CancellationToken ct)
    {
        try
        {
            return await _running.Task.WaitAsync(StartTimeout, _options.TimeProvider, ct);
        }
        catch (TimeoutException e)
        {
            throw new RuntimeException("containerd does not respond yet: see the log of clusterd", IsTemporary: true, e);
        }
    }

    public void Dispose() => _networks.Dispose();

    /// <summary>Returns null if no container has the name. The caller must hold the naming lock.</summary>
    private ClusterError? Taken(string name) => All.FirstOrDefault(other => other.Container.Name == name) is { } other
        ? ClusterError.AlreadyExists(
            $"Conflict. The container name \"/{name}\" is already in use by container \"{other.Container.Id}\". "
                + "You have to remove (or rename) that container to be able to reuse that name.")
        : null;

    private void LookAfter(ContainerController controller, Task adopted, CancellationToken ct) =>
        _looking[controller.Container.Id] = LookAfterAsync(controller, adopted, ct);

    private async Task LookAfterAsync(ContainerController controller, Task adopted, CancellationToken ct)
    {
        try
        {
            await adopted;
            await Task.Run(() => controller.RunAsync(ct), CancellationToken.None);
            _keepers.TryRemove(controller.Container.Id, out _);
            _looking.TryRemove(controller.Container.Id, out _);
        }
        catch (OperationCanceledException) when (ct.IsCancellationRequested)
        {
            // The container keeps running.
        }
    }

    private async Task<IReadOnlyDictionary<TaskId, RuntimeTask>> FindAsync(CancellationToken ct)
    {
        while (true)
        {
            try
            {
                return (await _options.Runtime.ListAsync(ct)).ToDictionary(static task => task.TaskId);
            }
            catch (RuntimeException e)
            {
                LogNotListed(_options.Logger, e.Message);
            }

            await Task.Delay(RetryPeriod, _options.TimeProvider, ct);
        }
    }

    [LoggerMessage(Level = LogLevel.Error, Message = "container {TaskId} cannot be managed: its file in {Directory} cannot be read: {Reason}")]
    private static partial void LogUnreadable(ILogger logger, TaskId taskId, string directory, string reason);

    [LoggerMessage(Level = LogLevel.Warning, Message = "the containers of 'cluster run' are waiting for containerd: {Reason}")]
    private static partial void LogNotListed(ILogger logger, string reason);
}
