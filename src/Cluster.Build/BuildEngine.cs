using Cluster.Build.Mounts;

namespace Cluster.Build;

/// <summary>Assembles the image builder on top of a container engine.</summary>
public static class BuildEngine
{
    /// <summary>Also removes the mounts that interrupted builds have left, so call it once, at startup.</summary>
    public static IImageBuilder Create(ContainerEngine containers, TimeProvider timeProvider)
    {
        EngineParts parts = containers.Parts;
        string directory = parts.Paths.Builds;
        StepMounts.RemoveLeftovers(directory, parts.Paths.Secrets);

        BuildImageStore store = new(
            parts.Client,
            parts.Blobs,
            parts.ImageReader,
            parts.Images,
            parts.ImageInstaller,
            parts.Host.Architecture
        );
        LayerMaker layers = new(parts.Client, parts.Tasks, parts.Blobs, directory, timeProvider);
        CacheDirectories caches = new(Path.Combine(directory, "caches"), timeProvider);
        RunStep runStep = new(
            store,
            parts.Images,
            parts.TaskSnapshots,
            layers,
            caches,
            (directory, parts.Paths.Secrets),
            timeProvider
        );
        StepCache stepCache = new(parts.Client, timeProvider);
        return new ImageBuilder(
            parts.Blobs,
            parts.Images,
            store,
            parts.ImageLeases,
            runStep,
            layers,
            stepCache,
            caches,
            directory,
            timeProvider
        );
    }
}
