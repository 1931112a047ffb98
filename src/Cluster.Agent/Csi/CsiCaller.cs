using Cluster.Api.CsiWire;
using Cluster.Model.Csi;
using Cluster.Model.Parsing;
using Grpc.Core;

namespace Cluster.Agent.Csi;

/// <summary>Makes one call of a volume as the requests of the CSI specification.</summary>
/// <param name="options">Has the deadline for all requests together.</param>
internal sealed class CsiCaller(
    CsiSocket socket, CsiDriver driver, CsiFiles files, CsiVolume volume, IDictionary<string, string> secrets, CallOptions options)
{
    private CsiVolumeSpec Spec => volume.Spec;

    private CsiCall Call => volume.Call!;

    private string Handle => volume.Info!.Handle;

    private CsiAttachment Attachment => volume.AttachmentOn(Call.NodeId)!;

    private string Staging => driver.Has(CsiFeatures.Stage) ? files.StagingOf(volume.Id) : "";

    private bool IsReadOnly => Spec.Sharing == CsiSharing.ReadOnly;

    /// <exception cref="RpcException">The driver has answered with an error, or not in time.</exception>
    /// <exception cref="IOException">The node's mount points are not as the driver says.</exception>
    public Task<CsiResult> RunAsync() => Call.Kind switch
    {
        CsiCallKind.Create => CreateAsync(),
        CsiCallKind.Delete => UndoAsync(socket.Controller.DeleteVolumeAsync(new() { VolumeId = Handle, Secrets = { secrets } }, options)),
        CsiCallKind.Expand => ExpandAsync(),
        CsiCallKind.Attach => AttachAsync(),
        CsiCallKind.Detach => DetachAsync(),
        CsiCallKind.Mount => MountAsync(),
        CsiCallKind.Unmount => UnmountAsync(),
        CsiCallKind.ExpandOnNode => ExpandOnNodeAsync(),
        CsiCallKind.CreateSnapshot => CreateSnapshotAsync(),
        _ => UndoAsync(socket.Controller.DeleteSnapshotAsync(
            new() { SnapshotId = volume.FindSnapshot(Call.Snapshot)!.Handle, Secrets = { secrets } }, options)),
    };

    private async Task<CsiResult> CreateAsync()
    {
        bool hasTopology = !Spec.Requisite.IsEmpty || !Spec.Preferred.IsEmpty;
        if (hasTopology && !driver.Has(CsiFeatures.Topology))
            return new() { Error = "the driver does not support topologies: create the volume without them", IsRefused = true };
        CreateVolumeRequest request = new()
        {
            Name = $"cluster-{volume.Id}",
            CapacityRange = Range(),
            VolumeCapabilities = { Capability() },
            Parameters = { Spec.Options.Items },
            Secrets = { secrets },
            VolumeContentSource = volume.SourceHandle.Length == 0 ? null : new() { Snapshot = new() { SnapshotId = volume.SourceHandle } },
            AccessibilityRequirements = hasTopology
                ? new() { Requisite = { Spec.Requisite.Select(TopologyOf) }, Preferred = { Spec.Preferred.Select(TopologyOf) } }
                : null,
        };
        try
        {
            Volume created = (await socket.Controller.CreateVolumeAsync(request, options)).Volume ?? new();
            return new()
            {
                Handle = created.VolumeId,
                Bytes = created.CapacityBytes,
                Context = Labels.From(created.VolumeContext),
                Accessible = [.. created.AccessibleTopology.Select(static place => Labels.From(place.Segments))],
                NeedsAttach = driver.Has(CsiFeatures.Attach),
            };
        }
        catch (RpcException e) when (e.StatusCode is StatusCode.ResourceExhausted or StatusCode.OutOfRange && driver.Has(CsiFeatures.Capacity))
        {
            throw new RpcException(new Status(e.StatusCode, e.Status.Detail + await DescribeCapacityAsync()));
        }
    }

    /// <summary>
    /// The capacity only explains a refusal. Asked before a repeated creation, it would count the volume itself.
    /// </summary>
    private async Task<string> DescribeCapacityAsync()
    {
        try
        {
            GetCapacityRequest request = new()
            {
                VolumeCapabilities = { Capability() },
                Parameters = { Spec.Options.Items },
                AccessibleTopology = Spec.Requisite is [var only] ? TopologyOf(only) : null,
            };
            return $" ({ByteSize.Format((await socket.Controller.GetCapacityAsync(request, options)).AvailableCapacity)} are free)";
        }
        catch (RpcException)
        {
            return "";
        }
    }

    private async Task<CsiResult> ExpandAsync()
    {
        ControllerExpandResponse answer = await socket.Controller.ControllerExpandVolumeAsync(
            new() { VolumeId = Handle, CapacityRange = Range(), Secrets = { secrets }, VolumeCapability = Capability() }, options);
        return new() { Bytes = answer.CapacityBytes, NeedsNodeExpansion = answer.NodeExpansionRequired };
    }

    private async Task<CsiResult> AttachAsync()
    {
        ControllerPublishRequest request = new()
        {
            VolumeId = Handle,
            NodeId = Attachment.NodeHandle,
            VolumeCapability = Capability(),
            Readonly = IsReadOnly && driver.Has(CsiFeatures.AttachReadOnly),
            Secrets = { secrets },
            VolumeContext = { volume.Info!.Context.Items },
        };
        return new() { Context = Labels.From((await socket.Controller.ControllerPublishVolumeAsync(request, options)).PublishContext) };
    }

    /// <summary>Here NotFound is an error: the specification uses it when the volume may still be attached.</summary>
    private async Task<CsiResult> DetachAsync()
    {
        await socket.Controller.ControllerUnpublishVolumeAsync(
            new() { VolumeId = Handle, NodeId = Attachment.NodeHandle, Secrets = { secrets } }, options);
        return CsiResult.Done;
    }

    private async Task<CsiResult> MountAsync()
    {
        Directory.CreateDirectory(files.StagingOf(volume.Id));
        if (Staging.Length > 0)
        {
            NodeStageRequest stage = new()
            {
                VolumeId = Handle,
                PublishContext = { Attachment.Context.Items },
                StagingTargetPath = Staging,
                VolumeCapability = Capability(),
                Secrets = { secrets },
                VolumeContext = { volume.Info!.Context.Items },
            };
            await socket.Node.NodeStageVolumeAsync(stage, options);
        }

        NodePublishRequest publish = new()
        {
            VolumeId = Handle,
            PublishContext = { Attachment.Context.Items },
            StagingTargetPath = Staging,
            TargetPath = files.TargetOf(volume.Id),
            VolumeCapability = Capability(),
            Readonly = IsReadOnly,
            Secrets = { secrets },
            VolumeContext = { volume.Info!.Context.Items },
        };
        await socket.Node.NodePublishVolumeAsync(publish, options);

        // Containers would otherwise write into the node's memory.
        if (!files.IsPublished(volume.Id)) throw new IOException($"the driver reports success, but nothing is mounted at {publish.TargetPath}");
        files.MarkMounted(volume.Id);
        return CsiResult.Done;
    }

    private async Task<CsiResult> UnmountAsync()
    {
        await UndoAsync(socket.Node.NodeUnpublishVolumeAsync(new() { VolumeId = Handle, TargetPath = files.TargetOf(volume.Id) }, options));
        if (Staging.Length > 0)
            await UndoAsync(socket.Node.NodeUnstageVolumeAsync(new() { VolumeId = Handle, StagingTargetPath = Staging }, options));
        files.RemoveMountPoints(volume.Id);
        return CsiResult.Done;
    }

    private async Task<CsiResult> ExpandOnNodeAsync()
    {
        if (!driver.Has(CsiFeatures.ExpandOnNode)) return CsiResult.Done;
        NodeExpandRequest request = new()
        {
            VolumeId = Handle,
            VolumePath = files.TargetOf(volume.Id),
            CapacityRange = new() { RequiredBytes = Call.Bytes },
            StagingTargetPath = Staging,
            VolumeCapability = Capability(),
            Secrets = { secrets },
        };
        await socket.Node.NodeExpandVolumeAsync(request, options);
        return CsiResult.Done;
    }

    private async Task<CsiResult> CreateSnapshotAsync()
    {
        CreateSnapshotRequest request = new()
        {
            SourceVolumeId = Handle,
            Name = $"cluster-{volume.Id}-{volume.FindSnapshot(Call.Snapshot)!.Number}",
            Parameters = { volume.FindSnapshot(Call.Snapshot)!.Parameters.Items },
            Secrets = { secrets },
        };
        Snapshot snapshot = (await socket.Controller.CreateSnapshotAsync(request, options)).Snapshot ?? new();
        return new() { Handle = snapshot.SnapshotId, Bytes = snapshot.SizeBytes, IsReady = snapshot.ReadyToUse };
    }

    /// <summary>Makes a request that removes something. Its object may be gone already.</summary>
    private static async Task<CsiResult> UndoAsync(AsyncUnaryCall<Empty> call)
    {
        try
        {
            await call;
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.NotFound)
        {
            // An earlier attempt has removed it.
        }

        return CsiResult.Done;
    }

    private CapacityRange? Range() =>
        Call.Bytes == 0 && Spec.LimitBytes == 0 ? null : new() { RequiredBytes = Call.Bytes, LimitBytes = Spec.LimitBytes };

    private VolumeCapability Capability()
    {
        Mode mode = (Spec.IsExclusive, Spec.Sharing) switch
        {
            (true, CsiSharing.ReadOnly) => Mode.SingleNodeReaderOnly,
            (true, _) => Mode.SingleNodeWriter,
            (_, CsiSharing.ReadOnly) => Mode.MultiNodeReaderOnly,
            (_, CsiSharing.OneWriter) => Mode.MultiNodeSingleWriter,
            _ => Mode.MultiNodeMultiWriter,
        };
        VolumeCapability capability = new() { AccessMode = new() { Mode = mode } };
        if (Spec.IsBlock) capability.Block = new();
        else capability.Mount = new() { FsType = Spec.FsType, MountFlags = { Spec.MountFlags } };
        return capability;
    }

    private static Topology TopologyOf(Labels place) => new() { Segments = { place.Items } };
}
