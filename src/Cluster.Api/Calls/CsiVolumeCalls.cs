using Cluster.Api.Codec;
using Cluster.Model.Csi;
using Grpc.Core;

namespace Cluster.Api.Calls;

/// <summary>The calls on cluster volumes that the command line and Docker's API share.</summary>
public sealed class CsiVolumeCalls(ClusterConnection connection, V1.CsiVolumes.CsiVolumesClient client)
{
    private static readonly TimeSpan PollPeriod = TimeSpan.FromMilliseconds(200);

    public async Task<CsiVolume> CreateAsync(CsiVolumeSpec spec, CancellationToken ct) => (await connection.ChangeAsync(
        id => client.CreateCsiVolumeAsync(new() { RequestId = id, Spec = spec.ToProto() }, connection.Soon(ct)), ct)).ToModel();

    public async Task<CsiVolume> UpdateAsync(CsiVolumeId volume, ulong version, CsiVolumeSpec spec, CancellationToken ct) =>
        (await connection.ChangeAsync(
            id => client.UpdateCsiVolumeAsync(
                new() { RequestId = id, VolumeId = volume.ToString(), Version = version, Spec = spec.ToProto() }, connection.Soon(ct)),
            ct)).ToModel();

    public Task RemoveAsync(CsiVolumeId volume, bool force, CancellationToken ct) => connection.ChangeAsync(
        id => client.RemoveCsiVolumeAsync(new() { RequestId = id, VolumeId = volume.ToString(), Force = force }, connection.Soon(ct)), ct);

    public Task CreateSnapshotAsync(CsiVolumeId volume, string name, Labels parameters, CancellationToken ct) => connection.ChangeAsync(
        id => client.CreateCsiSnapshotAsync(
            new() { RequestId = id, VolumeId = volume.ToString(), Snapshot = name, Parameters = { parameters.Items } }, connection.Soon(ct)),
        ct);

    public Task RemoveSnapshotAsync(CsiVolumeId volume, string name, CancellationToken ct) => connection.ChangeAsync(
        id => client.RemoveCsiSnapshotAsync(new() { RequestId = id, VolumeId = volume.ToString(), Snapshot = name }, connection.Soon(ct)), ct);

    /// <summary>Returns null if there is no such volume, or if the daemon knows no cluster volumes.</summary>
    /// <param name="volume">A name or an id.</param>
    public async Task<CsiVolume?> FindAsync(string volume, CancellationToken ct)
    {
        try
        {
            return (await connection.CallAsync(() => client.GetCsiVolumeAsync(new() { Volume = volume }, connection.Soon(ct)))).ToModel();
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.NotFound || IsNoManager(e))
        {
            return null;
        }
    }

    /// <summary>Returns the volumes by name. A daemon that is no manager, or an older one, has none.</summary>
    public async Task<IReadOnlyList<CsiVolume>> ListAsync(CancellationToken ct)
    {
        try
        {
            List<CsiVolume> all = await Pages.ReadAllAsync(
                after => connection.CallAsync(() => client.ListCsiVolumesAsync(new() { AfterVolumeId = after }, connection.Soon(ct))),
                static page => (page.Volumes.Select(CsiCodec.ToModel), page.NextAfterVolumeId));
            return [.. all.OrderBy(static volume => volume.Name, StringComparer.Ordinal)];
        }
        catch (RpcException e) when (IsNoManager(e))
        {
            return [];
        }
    }

    /// <summary>Returns nothing while there is no leader: the volumes of a machine must stay usable then.</summary>
    public static async Task<T?> UnlessUnavailableAsync<T>(Func<Task<T>> read)
    {
        try
        {
            return await read();
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.Unavailable)
        {
            return default;
        }
    }

    /// <summary>Polls a volume until it is gone or the condition holds, and returns it as it is then.</summary>
    public async Task<CsiVolume?> WaitAsync(CsiVolumeId id, Func<CsiVolume, bool> isOver, CancellationToken ct)
    {
        while (await FindAsync(id.ToString(), ct) is { } volume)
        {
            if (isOver(volume)) return volume;
            await Task.Delay(PollPeriod, connection.Clock, ct);
        }

        return null;
    }

    /// <summary>A manager of the last release denies methods that it does not know.</summary>
    private static bool IsNoManager(RpcException e) =>
        e.StatusCode is StatusCode.FailedPrecondition or StatusCode.Unimplemented or StatusCode.PermissionDenied;
}
