using Cluster.Agent.Standalone;
using Grpc.Core;

namespace Cluster.Agent.Build;

/// <summary>Binds the image build service, so that any gRPC server can host it.</summary>
public static class BuildServices
{
    /// <param name="containers">Runs the build commands, and holds the containers that can be committed to
    /// images.</param>
    public static ServerServiceDefinition Bind(IImageBuilder builder, StandaloneContainers containers) =>
        Api.V1.Builds.BindService(new BuildService(builder, containers));
}
