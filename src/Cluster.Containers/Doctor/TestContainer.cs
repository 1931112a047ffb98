using System.Text.Json.Nodes;
using Cluster.Containers.Containerd;
using Cluster.Containers.Wire.Containers;
using Cluster.Containers.Wire.Namespaces;
using Cluster.Containers.Wire.Tasks;
using Google.Protobuf;
using Google.Protobuf.WellKnownTypes;
using Grpc.Core;

namespace Cluster.Containers.Doctor;

/// <summary>
/// Has containerd, its shim and runc create a container, and removes it again. The container has no image, and its
/// program never runs, so a failure can only be the host's. It has its own containerd namespace, where nothing that
/// manages tasks sees it. Thread-safe.
/// </summary>
internal sealed class TestContainer(ContainerdPaths paths, string containerNamespace, TimeProvider time)
{
    private const string Id = "host-check";
    private const string Program = "/program";

    private static readonly TimeSpan CallTimeout = TimeSpan.FromMinutes(2);

    private readonly Lock _lock = new();
    private Task<string?>? _trial;

    private string Root => Path.Combine(paths.Run, Id);

    /// <summary>Whether a trial is running, or was interrupted and left its container behind.</summary>
    public bool Exists => Directory.Exists(Root);

    /// <summary>
    /// Returns why the container cannot be created, or null. Concurrent callers share one trial. It cannot be
    /// cancelled, because it has to clean up.
    /// </summary>
    public Task<string?> TryAsync()
    {
        lock (_lock)
        {
            if (_trial is null or { IsCompleted: true })
            {
                _trial = Task.Run(RunAsync);
            }

            return _trial;
        }
    }

    private async Task<string?> RunAsync()
    {
        using ContainerdClient client = new(paths.Socket, $"{containerNamespace}-check");
        if (Exists)
        {
            await RemoveAsync(client);
        }

        try
        {
            Directory.CreateDirectory(Root);
            await CreateAsync(client);
            return null;
        }
        catch (RpcException e)
        {
            return ContainerdFailure.Essence(e.Status.Detail);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return e.Message;
        }
        finally
        {
            await RemoveAsync(client);
        }
    }

    private async Task CreateAsync(ContainerdClient client)
    {
        Any options = new()
        {
            TypeUrl = "containerd.runc.v1.Options",
            Value = new Wire.Runc.Options { Root = paths.RuncRoot }.ToByteString(),
        };
        Container container = new()
        {
            Id = Id,
            Runtime = new Container.Types.Runtime { Name = "io.containerd.runc.v2", Options = options },
            Spec = new Any
            {
                TypeUrl = "types.containerd.io/opencontainers/runtime-spec/1/Spec",
                Value = ByteString.CopyFromUtf8(RenderSpec()),
            },
        };
        await client.Containers.CreateAsync(new CreateContainerRequest { Container = container }, Soon());
        await client.Tasks.CreateAsync(new CreateTaskRequest { ContainerId = Id, Options = options }, Soon());
    }

    /// <summary>runc only checks that the program is executable, so it needs no libraries.</summary>
    private string RenderSpec() =>
        $$"""
            {
              "ociVersion": "1.0.2",
              "root": {"path": {{JsonValue.Create(Root).ToJsonString()}} },
              "process": {"user": {"uid": 0, "gid": 0}, "args": ["{{Program}}"], "cwd": "/"},
              "mounts": [
                {"destination": "/proc", "type": "proc", "source": "proc"},
                {"destination": "/dev", "type": "tmpfs", "source": "tmpfs"},
                {"destination": "{{Program}}", "type": "bind", "source": "/bin/sh", "options": ["bind"]}
              ],
              "linux": {
                "cgroupsPath": "/cluster/{{containerNamespace}}/{{Id}}",
                "namespaces": [{"type": "mount"}, {"type": "pid"}, {"type": "ipc"}, {"type": "uts"}]
              }
            }
            """;

    /// <summary>If containerd does not take part, the directory stays as the sign that the next trial must do this.</summary>
    private async Task RemoveAsync(ContainerdClient client)
    {
        try
        {
            await IgnoreMissingAsync(client.Tasks.DeleteAsync(new DeleteTaskRequest { ContainerId = Id }, Soon()));
            await IgnoreMissingAsync(client.Containers.DeleteAsync(new DeleteContainerRequest { Id = Id }, Soon()));
            await IgnoreMissingAsync(
                client.Namespaces.DeleteAsync(new DeleteNamespaceRequest { Name = client.Namespace }, Soon())
            );
            Directory.Delete(Root, recursive: true);
        }
        catch (Exception e) when (e is RpcException or IOException or UnauthorizedAccessException)
        {
            // The trial's own result says more.
        }
    }

    private static async Task IgnoreMissingAsync<T>(AsyncUnaryCall<T> call)
    {
        try
        {
            await call;
        }
        catch (RpcException e) when (ContainerdFailure.IsNotFound(e))
        {
            // The trial did not get that far.
        }
    }

    private CallOptions Soon() => new(deadline: time.GetUtcNow().UtcDateTime + CallTimeout);
}
