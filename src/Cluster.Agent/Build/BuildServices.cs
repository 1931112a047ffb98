using Cluster.Agent.Build.Transfer;
using Cluster.Agent.Images;
using Cluster.Agent.Runtime;
using Cluster.Agent.Standalone;
using Cluster.Model.Parsing;
using Grpc.Core;

namespace Cluster.Agent.Build;

/// <summary>Returns the newest image of a name among the managers, or null unless another manager has one.</summary>
public delegate Task<Api.V1.ResolvedImage?> NewestImageLookup(ImageReference image, CancellationToken ct);

/// <summary>Binds the image build service, so that any gRPC server can host it.</summary>
public static class BuildServices
{
    /// <param name="containers">Runs the build commands, and holds the containers that can be committed to
    /// images.</param>
    /// <param name="files">Keeps the files that remote clients have sent.</param>
    public static ServerServiceDefinition Bind(
        IImageBuilder builder, StandaloneContainers containers, FileCache files, NewestImageLookup findNewestAsync) =>
        Api.V1.Builds.BindService(new BuildService(builder, containers, files, findNewestAsync));

    /// <summary>Binds the service that loads the archives of remote clients.</summary>
    public static ServerServiceDefinition BindArchives(IImageStore images, StandaloneContainers containers, FileCache files) =>
        Api.V1.ImageArchives.BindService(new ImageArchiveService(images, new ImageEvents(images, containers.Events), files));
}
