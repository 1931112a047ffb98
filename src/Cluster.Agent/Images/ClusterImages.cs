using System.Runtime.CompilerServices;
using Cluster.Agent.Runtime;
using Cluster.Api.Codec;
using Cluster.Api.V1;
using Grpc.Core;
using ImagePart = Cluster.Agent.Runtime.ImagePart;
using Task = System.Threading.Tasks.Task;

namespace Cluster.Agent.Images;

/// <summary>
/// Fetches images and registry settings through a manager. The manager knows which node has an image, and nodes need
/// not reach each other.
/// </summary>
/// <param name="open">Opens a channel to a manager for one call. Returns null if none is available.</param>
/// <param name="timeProvider">Measures the timeout for a node that sends nothing.</param>
public sealed class ClusterImages(Func<ChannelBase?> open, TimeProvider timeProvider) : IClusterImages
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30), RetryPeriod = TimeSpan.FromMilliseconds(100);

    public async Task<RegistryAccess> GetRegistryAsync(RegistryQuery query, CancellationToken ct)
    {
        ChannelBase channel = Open();
        using IDisposable? owned = channel as IDisposable;
        try
        {
            GetRegistryRequest request = new() { Name = query.Registry, Repository = query.Repository, Refused = { query.Refused } };
            GetRegistryResponse response =
                await new ImageRelay.ImageRelayClient(channel).GetRegistryAsync(request, new CallOptions(cancellationToken: ct));

            // An older manager sends its one login in the settings.
            RegistryAccess access = RegistryAccess.Of(response.Registry?.ToModel());
            return access with { Logins = [.. response.Logins.Select(RegistryCodec.ToModel), .. access.Logins], Problem = response.Problem };
        }
        catch (RpcException e)
        {
            ct.ThrowIfCancellationRequested();
            throw new RuntimeException($"cannot look up {query.Registry} on a manager: {e.Status.Detail}", IsTemporary: true, e);
        }
    }

    public async IAsyncEnumerable<ReadOnlyMemory<byte>> ReadAsync(ImagePart part, [EnumeratorCancellation] CancellationToken ct)
    {
        // Only a manager can resolve a name, so a daemon that has just started waits for one. An image with a digest
        // can also come from a registry.
        ChannelBase channel = part.Digest.Length > 0 ? Open() : await OpenAsync(ct);
        using IDisposable? owned = channel as IDisposable;
        ReadImageRequest request = new() { Reference = part.Reference, Digest = part.Digest, Offset = part.Offset, Fallback = part.IsFallback };
        using AsyncServerStreamingCall<Api.V1.ImagePart> call = new ImageRelay.ImageRelayClient(channel).ReadImage(request, cancellationToken: ct);
        while (await MoveNextAsync(call.ResponseStream, ct)) yield return call.ResponseStream.Current.Data.Memory;
    }

    private ChannelBase Open() => open() ?? throw new RuntimeException("this node has no session with a manager", IsTemporary: true);

    private async Task<ChannelBase> OpenAsync(CancellationToken ct)
    {
        long since = timeProvider.GetTimestamp();
        while (true)
        {
            if (open() is { } channel) return channel;
            if (timeProvider.GetElapsedTime(since) > Timeout) return Open();
            await Task.Delay(RetryPeriod, timeProvider, ct);
        }
    }

    private async Task<bool> MoveNextAsync(IAsyncStreamReader<Api.V1.ImagePart> stream, CancellationToken ct)
    {
        using CancellationTokenSource timeout = new(Timeout, timeProvider);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, ct);
        try
        {
            return await stream.MoveNext(either.Token);
        }
        catch (Exception e) when (!ct.IsCancellationRequested && timeout.IsCancellationRequested && e is OperationCanceledException or RpcException)
        {
            throw new RuntimeException("another node that has it is not sending data", IsTemporary: true, e);
        }
        catch (RpcException e)
        {
            ct.ThrowIfCancellationRequested();
            throw new RuntimeException(e.Status.Detail, e.StatusCode is not (StatusCode.NotFound or StatusCode.Unimplemented), e);
        }
    }
}
