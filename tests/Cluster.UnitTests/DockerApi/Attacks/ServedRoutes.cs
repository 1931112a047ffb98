using Cluster.DockerApi;
using Cluster.DockerApi.Connection;
using Cluster.Manager.EventLoop;

namespace Cluster.UnitTests.DockerApi.Attacks;

/// <summary>Every path that Docker's API has here, by the router itself: one that is new is there at once.</summary>
internal static class ServedRoutes
{
    public static IReadOnlyList<(string Method, string Pattern)> All { get; } = Read();

    private static (string Method, string Pattern)[] Read()
    {
        using NodeConnection nobody = new("/nobody", TimeProvider.System, new SystemIds());
        return [.. DockerApiServer.RoutesOver(nobody).Routes];
    }
}
