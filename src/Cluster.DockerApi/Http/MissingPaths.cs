namespace Cluster.DockerApi.Http;

/// <summary>The errors for unsupported paths, which say what is missing and what to use instead.</summary>
internal static class MissingPaths
{
    public static ApiException Of(string method, string path) => ApiException.Unsupported($"{method} {path} is not supported: {Reason(path)}");

    private static string Reason(string path) => path.Split('/', StringSplitOptions.RemoveEmptyEntries).FirstOrDefault() switch
    {
        "containers" or "exec" => "this container operation is not supported; containers can be run, inspected, stopped and removed",
        "build" or "session" or "grpc" => "images are built on the node's own socket: run 'docker build' there",
        "images" when path == "/images/search" => "nodes do not search registries: use the registry's website",
        "images" => "this image operation is not supported; images can be pulled, pushed, saved, loaded, tagged and removed",
        "networks" => "this network operation is not supported; networks can be created, inspected, connected and removed",
        "plugins" => "plugins are not supported",
        "system" => "'cluster image ls' and 'cluster volume ls' show what is on this machine",
        _ => "Cluster has no such feature",
    };
}
