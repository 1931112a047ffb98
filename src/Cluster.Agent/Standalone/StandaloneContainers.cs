using System.Collections.Concurrent;
using Cluster.Agent.Networking;
using Cluster.Agent.Runtime;
using Cluster.Model.Naming;
using Cluster.Model.Parsing;
using Cluster.Model.Validation;
using Grpc.Core;
using Microsoft.Extensions.Logging;

namespace Cluster.Agent.Local;

/// <summary>
/// The containers that people run on this machine, in a cluster or not. They are there, and hidden from the cluster's agent, from the constructor on;
/// <see cref="RunAsync"/> looks after them, and leaves them running when it is cancelled.
/// </summary>
public sealed partial class LocalContainers : IDisposable
{
    /// <summary>For containerd, after a start.</summary>
    private static readonly TimeSpan StartPatience = TimeSpan.FromSeconds(10), RetryPeriod = TimeSpan.FromSeconds(1);

    private readonly LocalContainerOptions _options;
    private readonly LocalContainerFiles _files;
    private readonly SharedNetworks _networks;
    private readonly ConcurrentDictionary<TaskId, ContainerKeeper> _keepers = new();
    private readonly IReadOnlyDictionary<TaskId, string> _unreadable;
    private readonly ConcurrentDictionary<TaskId, Task> _looking = new();
    private readonly Lock _naming = new();
    private readonly TaskCompletionSource<CancellationToken> _running = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <exception cref="IOException">What is stored cannot be read.</exception>
    public LocalContainers(LocalContainerOptions options)
    {
        _options = options;
        _files = new LocalContainerFiles(options.StateDirectory);
        _networkFiles = new LocalNetworkFiles(Path.Combine(options.StateDirectory, "networks"));
        (_made, IReadOnlyDictionary<NetworkId, string> unreadable) = _networkFiles.Load();
        foreach ((NetworkId id, string reason) in unreadable) LogUnreadableNetwork(options.Logger, id, options.StateDirectory, reason);
        _cluster = new ClusterAttachments(options.Ids, options.TimeProvider);
        _networks = new SharedNetworks(options.Networks, _cluster, () => _made, FindById);
        Events = new LocalEvents(options.TimeProvider);
        (IReadOnlyList<LocalContainer> stored, _unreadable) = _files.Load();
        foreach ((TaskId id, string reason) in _unreadable) LogUnreadable(options.Logger, id, options.StateDirectory, reason);
        foreach (LocalContainer container in stored)
            _keepers[container.Id] = new ContainerKeeper(container, options, _files, _networks, Events);
        foreach (LocalContainer container in stored.Where(static container => container.IsAlive)) _networks.Remember(container);

        RuntimeOfCluster = new ClusterRuntime(options.Runtime, id => _keepers.ContainsKey(id) || _unreadable.ContainsKey(id));
    }

    /// <summary>For the cluster's agent: without what is here.</summary>
    public IContainerRuntime RuntimeOfCluster { get; }

    public INetworkPlane NetworksOfCluster => _networks;

    /// <summary>Published ones of containers that run: nobody else gets them.</summary>
    public IEnumerable<int> PortsOf(PortProtocol protocol) =>
        All.Select(static keeper => keeper.Container).Where(static container => container.Status.State == LocalState.Running)
            .SelectMany(container => FindById(container.NetworkOwner)?.Spec.Ports ?? [])
            .Where(port => port.Protocol == protocol).Select(static port => port.PublishedPort).Distinct().Order();

    /// <summary>What those that run, or start again by themselves, leave to the cluster.</summary>
    /// <param name="machine">All that it has.</param>
    public Resources LeftOf(Resources machine)
    {
        Resources left = All.Select(static keeper => keeper.Container).Where(static container => container.IsAlive)
            .Aggregate(machine, static (left, container) => left - container.Spec.Resources.Reservations);
        return new Resources(Math.Max(0, left.NanoCpus), Math.Max(0, left.MemoryBytes));
    }

    /// <summary>What stays on this machine for them, also for those that never ran. One that is about to go needs nothing any more.</summary>
    public IEnumerable<ContainerNeeds> Needs =>
    [
        .. All.Select(static keeper => keeper.Container)
            .Select(static container => container.Status.State != LocalState.Removing ? container.Needs : new ContainerNeeds(container.Id, [], [])),
        .. _unreadable.Keys.Select(static id => new ContainerNeeds(id, [], []) { IsUnknown = true }),
    ];

    internal LocalEvents Events { get; }

    internal ILocalRuntime Runtime => _options.Runtime;

    internal IIdSource Ids => _options.Ids;

    internal TimeProvider TimeProvider => _options.TimeProvider;

    public static ServerServiceDefinition Bind(LocalContainers containers) =>
        Api.V1.LocalContainers.BindService(new LocalContainerService(containers));

    public static ServerServiceDefinition BindNetworks(LocalContainers containers) =>
        Api.V1.LocalNetworks.BindService(new LocalNetworkService(containers));

    /// <summary>Until it is cancelled.</summary>
    public async Task RunAsync(CancellationToken ct)
    {
        IReadOnlyDictionary<TaskId, RuntimeTask> found = await FindAsync(ct);
        bool isNewBoot = !File.Exists(_options.BootMark);
        foreach (ContainerKeeper step in _keepers.Values.Where(static keeper => StepContainer.Is(keeper.Container.Spec)))
            step.Change(static container => container.Remove()); // whoever waited for it has gone
        foreach (ContainerKeeper keeper in _keepers.Values)
            LookAfter(keeper, keeper.AdoptAsync(found.GetValueOrDefault(keeper.Container.Id), isNewBoot, ct), ct);

        await File.WriteAllTextAsync(_options.BootMark, "", ct);
        _running.SetResult(ct);
        await Task.Delay(Timeout.InfiniteTimeSpan, _options.TimeProvider, ct)
            .ContinueWith(static _ => { }, CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
        await Task.WhenAll(_looking.Values);
        ct.ThrowIfCancellationRequested();
    }

    /// <summary>By name.</summary>
    internal IReadOnlyList<ContainerKeeper> All =>
        [.. _keepers.Values.Where(static keeper => !keeper.IsGone).OrderBy(static keeper => keeper.Container.Name, StringComparer.Ordinal)];

    /// <param name="name">Or an id, or the beginning of one.</param>
    internal Result<ContainerKeeper> Find(string name) => NameSearch.Find(
        All, name, static keeper => keeper.Container.Name, static keeper => keeper.Container.Id.ToString(), $"No such container: {name}");

    private LocalContainer? FindById(TaskId id) =>
        _keepers.GetValueOrDefault(id)?.Container is { Status.State: not LocalState.Removing } container ? container : null;

    internal async Task<Result<ContainerKeeper>> CreateAsync(LocalContainerSpec spec, CancellationToken ct)
    {
        CancellationToken running = await WhenRunningAsync(ct);
        if (LocalContainerValidator.Validate(spec) is { } wrong) return wrong;
        ImageReference image = ImageReference.Parse(spec.Container.Image).Value;
        IReadOnlyList<ImageInfo> images = await _options.Images.ListAsync(ct);
        ImageInfo? known = images.FirstOrDefault(known => image.Digest is { } digest ? known.Digest == digest : known.Reference == image.Familiar)
            ?? (image.Id is { } id ? images.FirstOrDefault(known => known.Digest.StartsWith(id, StringComparison.Ordinal)) : null);
        if (known is null) return Refusal.NotFound($"No such image: {spec.Container.Image}");
        string exact = $"{image.FamiliarName}@{known.Digest}";
        if (spec.PublishesAll)
        {
            spec = FreePorts.AddExposed(spec, await _options.Runtime.ReadPortsAsync(exact, ct));
            if (LocalContainerValidator.Validate(spec) is { } tooMany) return tooMany;
        }

        Result<ValueList<Mount>> shared = await ReadSharedAsync(spec, ct);
        if (shared.Refusal is { } missing) return missing;
        ValueList<string> process = await _options.Runtime.ReadProcessAsync(spec.Container with { Image = exact }, ct);
        return Add(spec, known.Digest, running, shared.Value, process);
    }

    private Result<ContainerKeeper> Add(
        LocalContainerSpec spec,
        string imageDigest,
        CancellationToken running,
        ValueList<Mount> shared = default,
        ValueList<string> process = default)
    {
        TaskId id = new(_options.Ids.Next());
        if (spec.Name.Length == 0) spec = spec with { Name = GeneratedName.Of(spec.Container.Image, id.Value, "container") };
        ContainerKeeper keeper;
        lock (_naming)
        {
            if (Taken(spec.Name) is { } taken) return taken;
            spec = spec with { Ports = FreePorts.Choose(spec.Ports, All.SelectMany(static other => other.Container.Spec.Ports)) };
            Result<string> network = IdOf("network", spec.NetworkOf, static other => other.NetworkOwner),
                processes = IdOf("pid", spec.ProcessesOf, static other => other.Id);
            if ((network.Refusal ?? processes.Refusal) is { } missing) return missing;
            spec = spec with { NetworkOf = network.Value, ProcessesOf = processes.Value };

            LocalContainer container = new(
                id, spec, imageDigest, ClusterTime.FromUtc(_options.TimeProvider.GetUtcNow()), new LocalStatus { IsClear = true })
            {
                SharedMounts = shared,
                Process = process,
            };
            Result<LocalContainer> placed = LocalNetworkRules.Place(
                container, _made, All.Select(static other => other.Container), IsInCluster);
            if (placed.Refusal is { } refusal) return refusal;
            if (LocalLinks.Check(placed.Value, [.. All.Select(static other => other.Container)]) is { } wrong) return wrong;
            _files.Write(placed.Value);
            _keepers[id] = keeper = new ContainerKeeper(placed.Value, _options, _files, _networks, Events);
            Events.Tell(LocalAction.Create, placed.Value);
        }

        LookAfter(keeper, Task.CompletedTask, running);
        return keeper;
    }

    /// <summary>Of another container that this one is to share something with; empty: nothing. Not found would mean the image.</summary>
    private Result<string> IdOf(string what, string name, Func<LocalContainer, TaskId> idOf)
    {
        if (name.Length == 0) return "";
        Result<ContainerKeeper> other = Find(name);
        return other.Refusal is { } missing ? Refusal.Invalid($"{what} container:{name}: {missing.Message}") : idOf(other.Value.Container).ToString();
    }

    /// <summary>Null: it has the name.</summary>
    internal Refusal? Rename(ContainerKeeper keeper, string name)
    {
        if (name.Length == 0) return Refusal.Invalid("a container needs a name");
        if (LocalContainerValidator.Validate(keeper.Container.Spec with { Name = name }) is { } wrong) return wrong;
        lock (_naming)
        {
            if (Taken(name) is { } refusal) return refusal;
            keeper.Rename(name);
            return null;
        }
    }

    internal async Task<CancellationToken> WhenRunningAsync(CancellationToken ct)
    {
        try
        {
            return await _running.Task.WaitAsync(StartPatience, _options.TimeProvider, ct);
        }
        catch (TimeoutException e)
        {
            throw new RuntimeException("containerd does not answer yet: see the log of clusterd", IsTemporary: true, e);
        }
    }

    public void Dispose() => _networks.Dispose();

    /// <summary>Under the lock of names. Null: no container has it.</summary>
    private Refusal? Taken(string name) => All.FirstOrDefault(other => other.Container.Name == name) is { } other
        ? Refusal.AlreadyExists(
            $"Conflict. The container name \"/{name}\" is already in use by container \"{other.Container.Id}\". "
                + "You have to remove (or rename) that container to be able to reuse that name.")
        : null;

    private void LookAfter(ContainerKeeper keeper, Task adopted, CancellationToken ct) =>
        _looking[keeper.Container.Id] = LookAfterAsync(keeper, adopted, ct);

    private async Task LookAfterAsync(ContainerKeeper keeper, Task adopted, CancellationToken ct)
    {
        try
        {
            await adopted;
            await Task.Run(() => keeper.RunAsync(ct), CancellationToken.None);
            _keepers.TryRemove(keeper.Container.Id, out _);
            _looking.TryRemove(keeper.Container.Id, out _);
        }
        catch (OperationCanceledException) when (ct.IsCancellationRequested)
        {
            // The container runs on.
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

    [LoggerMessage(
        Level = LogLevel.Error, Message = "what is stored of container {TaskId} in {Directory} cannot be read: {Reason}; it is left as it is")]
    private static partial void LogUnreadable(ILogger logger, TaskId taskId, string directory, string reason);

    [LoggerMessage(Level = LogLevel.Warning, Message = "containers of this machine wait for containerd: {Reason}")]
    private static partial void LogNotListed(ILogger logger, string reason);
}
