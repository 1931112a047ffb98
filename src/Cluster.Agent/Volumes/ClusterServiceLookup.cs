using Cluster.Agent.Runtime;
using Cluster.Api.V1;
using Grpc.Core;

namespace Cluster.Agent.Volumes;

/// <summary>Tells which services name a volume, whether or not they have tasks.</summary>
public interface IServiceLookup
{
    /// <summary>Returns the names of the services, joined by commas, for each of the volumes that has any.</summary>
    /// <exception cref="RuntimeException">The node is in a cluster, and got no response from a manager.</exception>
    Task<IReadOnlyDictionary<string, string>> FindAsync(IReadOnlyList<string> volumes, CancellationToken ct);
}

/// <summary>Asks a manager which services name a volume. A machine that is in no cluster has no services.</summary>
public sealed class ClusterServiceLookup(TimeProvider timeProvider) : IServiceLookup
{
    private const int VolumesPerCall = 500;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    /// <summary>Whether the machine belongs to a cluster, even if it is locked or its agent does not run.</summary>
    public Func<bool> IsInCluster { get; set; } = static () => true;

    /// <summary>Opens a channel to a manager for one call, or returns null. Null without an agent.</summary>
    public Func<ChannelBase?>? OpenChannel { get; set; }

    public async Task<IReadOnlyDictionary<string, string>> FindAsync(
        IReadOnlyList<string> volumes,
        CancellationToken ct
    )
    {
        Dictionary<string, string> services = new(StringComparer.Ordinal);
        if (!IsInCluster())
        {
            return services;
        }

        ChannelBase channel = OpenChannel?.Invoke()
            ?? throw new RuntimeException("this node has no session with a manager", IsTemporary: true);
        using IDisposable? owned = channel as IDisposable;
        foreach (string[] part in volumes.Chunk(VolumesPerCall))
        {
            FindVolumeServicesResponse response = await AskAsync(channel, part, ct);
            foreach ((string volume, string names) in response.Services)
            {
                services[volume] = names;
            }
        }

        return services;
    }

    private async Task<FindVolumeServicesResponse> AskAsync(ChannelBase channel, string[] volumes, CancellationToken ct)
    {
        using CancellationTokenSource timeout = new(Timeout, timeProvider);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, ct);
        FindVolumeServicesRequest request = new() { Volumes = { volumes } };
        try
        {
            VolumeRelay.VolumeRelayClient client = new(channel);
            return await client.FindVolumeServicesAsync(request, cancellationToken: either.Token);
        }
        catch (Exception e) when (e is RpcException or OperationCanceledException)
        {
            ct.ThrowIfCancellationRequested();
            string reason = e switch
            {
                RpcException { StatusCode: StatusCode.Unimplemented } =>
                    "the manager runs an older version of clusterd",
                RpcException failure when !timeout.IsCancellationRequested => failure.Status.Detail,
                _ => "the manager does not respond",
            };
            throw new RuntimeException(reason, IsTemporary: true, e);
        }
    }
}
