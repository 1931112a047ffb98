using Cluster.Backups.Catalog;
using Cluster.Client.Volumes;
using Cluster.Model.Backups;
using Cluster.Model.Objects;
using Cluster.Model.Volumes;
using V1 = Cluster.Api.V1;

namespace Cluster.Backups.Scheduling;

/// <summary>Prints which data the backups of a schedule save, and which they leave out.</summary>
internal static class DataReport
{
    /// <summary>Measuring visits every file, which takes too long for some volumes.</summary>
    private static readonly TimeSpan MeasureTimeout = TimeSpan.FromSeconds(30);

    /// <summary>Prints each place with its size.</summary>
    public static async Task PrintPlanAsync(
        DaemonConnection daemon,
        CliContext context,
        SavedState state,
        BackupScope scope,
        CancellationToken ct
    )
    {
        IEnumerable<SavedVolume> places = (await VolumeSelection.FindAsync(daemon, state, scope, ct)).Select(
            static one => one.Volume
        );
        IEnumerable<Task<string[]>> ofNodes = places
            .GroupBy(static place => place.NodeId)
            .Select(ofNode => DescribeAsync(daemon, [.. ofNode], context.Time, ct));
        foreach (
            string line in (await Task.WhenAll(ofNodes)).SelectMany(static lines => lines).Order(StringComparer.Ordinal)
        )
        {
            await context.Output.WriteLineAsync($"{"Saves:", -14}{line}");
        }

        await PrintOmissionsAsync(context.Output, scope.FindOmissions(state.Data), state.Nodes, state.Mounted);
    }

    /// <summary>Returns what the next backup would leave out. Unlike a backup itself, that needs no administrator.</summary>
    public static async Task<LeftOutData> ReadLeftOutAsync(
        DaemonConnection daemon,
        BackupScope scope,
        CancellationToken ct
    )
    {
        NodeRecord[] nodes = [.. (await daemon.ListNodesAsync(ct)).Select(static node => node.ToModel())];
        ServiceRecord[] services =
        [
            .. (await daemon.ListServicesAsync(ct)).Select(static row => row.Service.ToModel()),
        ];
        V1.ListStacksResponse stacks = await daemon.CallAsync(() =>
            daemon.Control.ListStacksAsync(new(), daemon.Soon(ct))
        );
        HashSet<string?> clones =
        [
            .. stacks.Stacks.Where(static row => row.Stack.CloneInfo is not null).Select(static row => row.Stack.Name),
        ];
        DataInventory data = new(
            nodes,
            services.Where(service => !clones.Contains(service.Spec.Labels.Get(StackRecord.Label))),
            claims: [],
            await daemon.ListTasksAsync("", "", ct)
        );
        return LeftOutData.Of(
            scope.FindOmissions(data),
            nodes,
            new ServiceVolumeNames(services.Where(DataInventory.MayHaveData))
        );
    }

    public static async Task PrintOmissionsAsync(
        TextWriter output,
        IEnumerable<Omission> omissions,
        IEnumerable<NodeRecord> nodes,
        ServiceVolumeNames mounted
    )
    {
        foreach (string line in LeftOutData.Of(omissions, nodes, mounted).Lines)
        {
            await output.WriteLineAsync(line);
        }
    }

    private static async Task<string[]> DescribeAsync(
        DaemonConnection daemon,
        SavedVolume[] ofNode,
        TimeProvider time,
        CancellationToken ct
    )
    {
        VolumeNode node = new(daemon, new V1.NodeVolumes { NodeId = ofNode[0].NodeId }, IsHere: false);
        V1.VolumeRequest request = new()
        {
            Action = V1.VolumeAction.Measure,
            Places = { ofNode.Select(static place => place.Name) },
        };
        using CancellationTokenSource limit = new(MeasureTimeout, time);
        using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(ct, limit.Token);
        V1.PlaceSizes? sizes = null;
        try
        {
            sizes = V1.PlaceSizes.Parser.ParseFrom(await node.AskAsync(request, ending.Token));
        }
        catch (Exception e)
            when (!ct.IsCancellationRequested && (limit.IsCancellationRequested || ErrorText.Describe(e) is not null))
        {
            // The schedule does not depend on the sizes.
        }

        return [.. ofNode.Select(place => $"{place.Label} of {place.Node} ({SizeOf(place)})")];

        string SizeOf(SavedVolume place)
        {
            if (sizes is null)
            {
                return "size unknown";
            }

            return sizes.Bytes.TryGetValue(place.Name, out long bytes) ? HumanText.DecimalSize(bytes) : "missing";
        }
    }
}
