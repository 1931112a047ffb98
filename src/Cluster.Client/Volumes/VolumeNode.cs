using Cluster.Api.V1;
using Cluster.Rpc;
using Google.Protobuf;
using Grpc.Core;

namespace Cluster.Client.Volumes;

/// <summary>A node with its volumes and snapshots, and the way to ask it for work on them.</summary>
/// <param name="Daemon">The connection.</param>
/// <param name="Found">What the node has.</param>
/// <param name="IsHere">The node is this machine.</param>
internal sealed record VolumeNode(DaemonConnection Daemon, NodeVolumes Found, bool IsHere)
{
    private const int PartBytes = 128 << 10;

    public string Name => Found.NodeName.Length > 0 ? Found.NodeName : "this machine";

    /// <summary>False if no manager was asked, so that only this machine is known.</summary>
    public bool IsInCluster => Found.NodeId.Length > 0;

    public Volume? Find(string volume) => Found.Volumes.FirstOrDefault(one => one.Name == volume);

    public IEnumerable<NodeSnapshot> SnapshotsOf(string volume) => Found.Snapshots.Where(one => one.Volume == volume);

    /// <summary>Asks the nodes through a manager. A machine that is no manager answers only for itself.</summary>
    /// <param name="daemon">The connection.</param>
    /// <param name="request">Selects volumes and nodes.</param>
    /// <param name="ct">Cancels the calls.</param>
    public static async Task<List<VolumeNode>> ListAsync(
        DaemonConnection daemon, ListNodeVolumesRequest request, CancellationToken ct)
    {
        List<NodeVolumes> nodes = [];
        try
        {
            using AsyncServerStreamingCall<NodeVolumes> call =
                daemon.VolumeData.ListNodeVolumes(request, cancellationToken: ct);
            await foreach (NodeVolumes node in call.ResponseStream.ReadAllAsync(ct)) nodes.Add(node);
        }
        catch (RpcException e) when (!daemon.IsRemote && request.Node.Length == 0
            && e.StatusCode is StatusCode.FailedPrecondition or StatusCode.Unimplemented or StatusCode.Unavailable)
        {
            return [await HereAsync(daemon, request, ct)];
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.Unavailable)
        {
            throw daemon.Explain(e);
        }

        string self = daemon.IsRemote
            ? ""
            : (await daemon.CallAsync(() => daemon.Node.GetStatusAsync(new GetNodeStatusRequest(), daemon.Soon(ct))))
                .NodeId;

        // This machine knows its volumes also while its agent has no session.
        if (nodes.Find(node => node.NodeId == self && node.Error.Length > 0) is { } silent)
        {
            NodeVolumes own = (await HereAsync(daemon, request, ct)).Found;
            (own.NodeId, own.NodeName) = (silent.NodeId, silent.NodeName);
            own.Managed.Add(silent.Managed);
            own.Claimed.Add(silent.Claimed);
            nodes[nodes.IndexOf(silent)] = own;
        }

        return [.. nodes.OrderBy(static node => node.NodeName, StringComparer.Ordinal)
            .Select(node => new VolumeNode(daemon, node, node.NodeId == self))];
    }

    /// <summary>Asks only this machine.</summary>
    public static async Task<VolumeNode> HereAsync(
        DaemonConnection daemon, ListNodeVolumesRequest request, CancellationToken ct)
    {
        VolumeNode here = new(daemon, new NodeVolumes(), IsHere: true);
        VolumeRequest list = new() { Action = VolumeAction.List, Volume = request.Volume, WithSize = request.WithSize };
        try
        {
            here.Found.MergeFrom(await here.AskAsync(list, ct));
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.Unimplemented)
        {
            // clusterd is older than this program.
            ListVolumesRequest old = new() { WithSize = request.WithSize };
            here.Found.Volumes.Add(
                (await daemon.CallAsync(() => daemon.Volumes.ListVolumesAsync(old, cancellationToken: ct))).Volumes
                .Where(volume => request.Volume.Length == 0 || volume.Name == request.Volume));
        }

        return here;
    }

    /// <summary>Returns the one node for which the condition holds, or null if there is none.</summary>
    /// <exception cref="CliException">It holds for several nodes, or the node does not answer.</exception>
    public static VolumeNode? Choose(IEnumerable<VolumeNode> nodes, string what, Func<VolumeNode, bool> has) =>
        nodes.Where(has).ToList() switch
        {
            [] => null,
            [{ Found.Error.Length: 0 } one] => one,
            [var silent] => throw new CliException($"{what} is on node {silent.Name}, but {silent.Found.Error}"),
            var several => throw new CliException(
                $"{what} is on several nodes ({string.Join(", ", several.Select(static one => one.Name))}): choose one "
                    + "with --node"),
        };

    /// <summary>
    /// Like <see cref="Choose"/>, but among several nodes it takes the one on which the cluster has the volume's data,
    /// since the others have leftovers.
    /// </summary>
    public static VolumeNode? ChooseFor(string volume, IEnumerable<VolumeNode> nodes, string what, Func<VolumeNode, bool> has)
    {
        List<VolumeNode> candidates = [.. nodes.Where(has)];
        List<VolumeNode> current = candidates.FindAll(node => node.IsCurrent(volume));
        return Choose(current.Count == 1 ? current : candidates, what, static _ => true);
    }

    /// <summary>Whether a claim, a record or a task of the cluster names this node for the volume.</summary>
    public bool IsCurrent(string volume) => Found.Managed.Contains(volume) || Found.Claimed.Contains(volume)
        || (Found.Services.TryGetValue(volume, out string? services) && services.Length > 0);

    public static CliException NoVolume(IReadOnlyList<VolumeNode> asked, string volume) => new(asked switch
    {
        [{ IsHere: true }] => $"No such volume on this node: {volume}",
        [var one] => $"No such volume on node {one.Name}: {volume}",
        _ => $"No such volume on any node: {volume}",
    });

    /// <summary>
    /// Returns the volume of a CSI driver that a name means, or null. A volume of this machine is meant first, as in
    /// Docker, and so stays usable while the cluster has no leader.
    /// </summary>
    /// <param name="node">The value of <c>--node</c>, which always means a local volume.</param>
    public static async Task<Model.Csi.CsiVolume?> FindCsiAsync(DaemonConnection daemon, string name, string? node, CancellationToken ct)
    {
        if (node is not null || name.Length == 0) return null;
        bool isHere = !daemon.IsRemote && (await HereAsync(daemon, new() { Volume = name }, ct)).Find(name) is not null;
        return isHere ? null : await CsiVolumeCalls.UnlessUnavailableAsync(() => daemon.Csi.FindAsync(name, ct));
    }

    /// <summary>Finds the node that has a volume, or a snapshot of it if one is named.</summary>
    public static async Task<VolumeNode> FindAsync(
        DaemonConnection daemon, string volume, string? snapshot, string? node, CancellationToken ct)
    {
        List<VolumeNode> nodes =
            await ListAsync(daemon, new ListNodeVolumesRequest { Volume = volume, Node = node ?? "" }, ct);
        if (nodes.All(one => one.Find(volume) is null) && await FindCsiAsync(daemon, volume, node, ct) is { } csi)
            throw new CliException(
                $"volume {volume} belongs to the CSI driver {csi.Spec.Driver}: only a service that mounts it can access its files");
        if (snapshot is null)
            return ChooseFor(volume, nodes, $"volume {volume}", one => one.Find(volume) is not null)
                ?? throw NoVolume(nodes, volume);
        return ChooseFor(
            volume, nodes, $"snapshot {snapshot}", one => one.SnapshotsOf(volume).Any(found => found.Name == snapshot))
            ?? throw new CliException(
                $"volume {volume} has no snapshot {snapshot}{Silent(nodes)}: 'cluster volume snapshot ls {volume}' "
                    + "lists them");
    }

    /// <summary>Says which nodes are missing from a list, on standard error.</summary>
    public static async Task WarnAsync(CliContext context, IEnumerable<VolumeNode> nodes)
    {
        foreach (VolumeNode node in nodes.Where(static node => node.Found.Error.Length > 0))
            await context.Error.WriteLineAsync($"warning: node {node.Name} was not queried: {node.Found.Error}");
    }

    /// <summary>
    /// Returns what the leader knows of copies and moves, by node id and volume. Empty without a leader.
    /// </summary>
    public static async Task<Dictionary<(string Node, string Volume), ManagedVolumeState>> StatesAsync(
        IReadOnlyList<VolumeNode> nodes, CancellationToken ct)
    {
        Dictionary<(string, string), ManagedVolumeState> states = [];
        if (nodes.All(static node => node.Found.Managed.Count == 0)) return states;
        try
        {
            foreach (ManagedVolumeState state in await VolumeMoves.ListAsync(
                nodes[0].Daemon, new ListManagedVolumesRequest(), ct) ?? [])
                states[(state.Volume.NodeId, state.Volume.Name)] = state;
        }
        catch (RpcException e) when (e.StatusCode is StatusCode.Unavailable or StatusCode.DeadlineExceeded)
        {
            // The rest of the list is worth having.
        }

        return states;
    }

    public async Task<byte[]> AskAsync(VolumeRequest request, CancellationToken ct)
    {
        using MemoryStream answer = new();
        await RunAsync(request, null, answer, ct);
        return answer.ToArray();
    }

    /// <returns>The number of bytes sent and received.</returns>
    public async Task<long> RunAsync(VolumeRequest request, Stream? input, Stream? output, CancellationToken ct)
    {
        using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(ct);
        using AsyncDuplexStreamingCall<ExecInput, ExecOutput> call = IsHere && Found.NodeId.Length == 0
            ? Daemon.LocalVolumeData.RunOnVolume(cancellationToken: ending.Token)
            : Daemon.VolumeData.RunOnVolume(cancellationToken: ending.Token);
        Task<long> receiving = ReceiveAsync(call.ResponseStream, output, ending.Token);
        try
        {
            ExecInput start =
                new() { Start = new ExecStart { NodeId = Found.NodeId, VolumeRequest = request.ToByteString() } };
            bool isWanted = await TrySendAsync(start);
            long sent = 0;
            byte[] part = new byte[input is null ? 0 : PartBytes];
            while (isWanted && input is not null
                && await input.ReadAtLeastAsync(part, PartBytes, false, ct) is > 0 and var count)
            {
                isWanted = await TrySendAsync(new ExecInput { Data = ByteString.CopyFrom(part, 0, count) });
                sent += count;
            }

            if (isWanted && input is not null) await TrySendAsync(new ExecInput { End = true });
            return sent + await receiving;
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.Unavailable)
        {
            throw Daemon.Explain(e);
        }
        finally
        {
            await ending.CancelAsync();
        }

        async Task<bool> TrySendAsync(ExecInput message)
        {
            try
            {
                return await RequestParts.WriteUnlessAnsweredAsync(
                    call.RequestStream.WriteAsync(message, ending.Token), receiving);
            }
            catch (Exception e) when (e is IOException or InvalidOperationException or RpcException)
            {
                return false; // the answer has the reason
            }
        }
    }

    private static string Silent(List<VolumeNode> nodes) =>
        nodes.Any(static node => node.Found.Error.Length > 0) ? " on the nodes that respond" : "";

    private async Task<long> ReceiveAsync(
        IAsyncStreamReader<ExecOutput> answers, Stream? output, CancellationToken ct)
    {
        long received = 0;
        while (await answers.MoveNext(ct))
        {
            if (answers.Current.Error.Length > 0) throw new CliException(answers.Current.Error);
            if (answers.Current.HasExitCode) return received;
            if (!answers.Current.Stderr.IsEmpty) await Daemon.WarnAsync(answers.Current.Stderr.ToStringUtf8());
            if (output is not null) await output.WriteAsync(answers.Current.Stdout.Memory, ct);
            received += answers.Current.Stdout.Length;
        }

        throw new CliException("the connection to the node was lost");
    }
}
