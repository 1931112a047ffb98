using Cluster.Client.Volumes;
using Cluster.Import.Progress;
using Cluster.Model.Import;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;

namespace Cluster.Import.Planning;

/// <summary>What the cluster has at one moment.</summary>
internal sealed record TargetState(string Id, IReadOnlyList<NodeRecord> Nodes)
{
    public IReadOnlyList<string> Stacks { get; init; } = [];

    public IReadOnlyList<ServiceSpec> Services { get; init; } = [];

    public IReadOnlyList<NetworkSpec> Networks { get; init; } = [];

    public IReadOnlyList<SecretRecord> Files { get; init; } = [];

    public IReadOnlyList<Api.V1.NodeVolumes> Volumes { get; init; } = [];

    public static async Task<string> ReadIdAsync(DaemonConnection daemon, CancellationToken ct) =>
        (await daemon.CallAsync(() => daemon.Control.GetClusterAsync(new(), daemon.Soon(ct)))).Cluster.Id;

    public static async Task<TargetState> ReadAsync(DaemonConnection daemon, CancellationToken ct) =>
        new(await ReadIdAsync(daemon, ct), [.. (await daemon.ListNodesAsync(ct)).Select(static node => node.ToModel())])
        {
            Stacks = [.. (await daemon.ListStacksAsync(ct)).Select(static row => row.Stack.Name)],
            Services = [.. (await daemon.ListServicesAsync(ct)).Select(static row => row.Service.Spec.ToModel())],
            Networks = [.. (await daemon.ListNetworksAsync(ct)).Select(static network => network.Spec)],
            Files =
            [
                .. await daemon.ListSecretsAsync(SecretKind.Secret, ct),
                .. await daemon.ListSecretsAsync(SecretKind.Config, ct),
            ],
            Volumes = [.. (await VolumeNode.ListAsync(daemon, new(), ct)).Select(static node => node.Found)],
        };

    public bool HasService(string name) => Services.Any(service => service.Name == name);

    /// <summary>Whether the stack has services, and none of them exists.</summary>
    public bool Lacks(StackSpec stack) =>
        !stack.Services.IsEmpty && !stack.Services.Any(service => HasService(service.Name));

    public NetworkSpec? Find(NetworkSpec network) => Networks.FirstOrDefault(other => other.Name == network.Name);

    public SecretRecord? Find(SecretSpec file) =>
        Files.FirstOrDefault(other => other.Kind == file.Kind && other.Name == file.Name);

    public Api.V1.Volume? Find(ImportedVolume copy) =>
        NodeOf(copy)?.Volumes.FirstOrDefault(volume => volume.Name == copy.Name);

    public Api.V1.NodeVolumes? NodeOf(ImportedVolume copy) =>
        Volumes.FirstOrDefault(node => node.NodeName == copy.Node);

    public bool HasFrom(string sourceId, SecretSpec file) => Find(file)?.Labels.Get(ImportSource.Label) == sourceId;

    public bool IsUsed(SecretRecord file) =>
        Services
            .SelectMany(static service => service.Container.Secrets)
            .Any(used => used.Kind == file.Kind && used.Name == file.Name);

    /// <summary>Says why the copy must not write to its volume, or returns null.</summary>
    public string? FindConflict(ImportedVolume copy)
    {
        if (NodeOf(copy) is not { Error.Length: 0 })
        {
            return $"node {copy.Node}, which gets volume {copy.Name}, does not respond";
        }

        if (
            Services.FirstOrDefault(service => service.Container.Mounts.Any(mount => mount.Source == copy.Name)) is
            { } user
        )
        {
            return $"service {user.Name} of the cluster already uses a volume {copy.Name}";
        }

        bool isForeign =
            Find(copy) is { } volume
            && volume.Labels.GetValueOrDefault(ImportSource.Label) != copy.Labels[ImportSource.Label];
        return isForeign ? $"{copy} already exists, and is not from this source" : null;
    }
}
