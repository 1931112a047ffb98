using Cluster.Containers.Containerd;
using Cluster.Containers.Images;
using Cluster.Containers.Runtime;
using Cluster.Containers.Spec;
using Cluster.Containers.Volumes;

namespace Cluster.Containers;

/// <summary>
/// The parts of a <see cref="ContainerEngine"/> that Cluster.Volumes and Cluster.Build use. The engine owns them.
/// </summary>
internal sealed record EngineParts(
    ContainerEngineOptions Options,
    ContainerdPaths Paths,
    HostFacts Host,
    ContainerdClient Client,
    TaskCalls Tasks,
    TaskSnapshots TaskSnapshots,
    Cgroups Cgroups,
    BlobStore Blobs,
    ImageReader ImageReader,
    ImageLeases ImageLeases,
    ImageInstaller ImageInstaller,
    ImageStore Images,
    VolumeStore Volumes,
    TaskVolumes TaskVolumes
);
