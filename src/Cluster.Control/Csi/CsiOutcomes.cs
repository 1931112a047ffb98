using Cluster.Model.Csi;
using Cluster.Model.Validation;

namespace Cluster.Control.Csi;

/// <summary>Applies the result of a call to its volume.</summary>
public static class CsiOutcomes
{
    private const int MaxError = 500;

    private static readonly TimeSpan FirstDelay = TimeSpan.FromSeconds(1), LongestDelay = TimeSpan.FromSeconds(30);

    /// <summary>Returns false if the volume no longer waits for this call.</summary>
    public static Result<bool> Apply(WorkingTransaction transaction, CsiVolumeId id, CsiCall call, CsiResult result)
    {
        if (transaction.GetCsiVolume(id) is not { } volume || volume.Call != call) return false;
        if (result.Error.Length > 0) result = result with { Error = $"{Describe(transaction, volume, call)} failed: {result.Error}" };
        if (After(volume, call, result, transaction.Now) is { } after) transaction.Put(after);
        else transaction.Delete(volume);
        return true;
    }

    /// <summary>Returns null if the volume was deleted.</summary>
    internal static CsiVolume? After(CsiVolume volume, CsiCall call, CsiResult result, ClusterTime now)
    {
        volume = volume with { Call = null };
        if (result.Error.Length == 0 && FindFault(call, result) is { } fault) result = CsiResult.Failed(fault);
        if (!call.NodeId.IsNone) return AfterAttachment(volume, volume.AttachmentOn(call.NodeId)!, call, result, now);
        if (call.Snapshot.Length > 0) return AfterSnapshot(volume, volume.FindSnapshot(call.Snapshot)!, call, result, now);
        if (result.Error.Length > 0)
            return volume with { Problem = Again(volume.Problem, result.Error, now), MayExist = volume.MayExist && !result.IsRefused };

        // A driver that does not know the size reports 0, and has then given what was asked for.
        long bytes = Math.Max(result.Bytes, call.Bytes);
        volume = volume with { Problem = CsiProblem.None, MayExist = false };
        return call.Kind switch
        {
            CsiCallKind.Create => volume with { Info = new(result.Handle, bytes, result.Context, result.Accessible, result.NeedsAttach) },
            CsiCallKind.Expand => volume with
            {
                Info = volume.Info! with { CapacityBytes = bytes, NodeBytes = result.NeedsNodeExpansion ? bytes : volume.Info.NodeBytes },
            },
            _ => null,
        };
    }

    private static CsiVolume AfterAttachment(CsiVolume volume, CsiAttachment attachment, CsiCall call, CsiResult result, ClusterTime now)
    {
        if (result.Error.Length > 0) return volume.With(attachment with { Problem = Again(attachment.Problem, result.Error, now) });
        attachment = attachment with { Problem = CsiProblem.None };
        return call.Kind switch
        {
            CsiCallKind.Attach => volume.With(attachment with { State = CsiAttachmentState.Mounting, Context = result.Context }),
            CsiCallKind.Mount => volume.With(attachment with { State = CsiAttachmentState.Mounted, Boot = call.Boot }),
            CsiCallKind.ExpandOnNode => volume.With(attachment with { Bytes = call.Bytes }) with
            {
                Info = volume.Info! with { CapacityBytes = Math.Max(volume.Info.CapacityBytes, call.Bytes) },
            },
            CsiCallKind.Unmount => volume.With(attachment with { State = CsiAttachmentState.Detaching }),
            _ => volume.Without(attachment),
        };
    }

    private static CsiVolume AfterSnapshot(CsiVolume volume, CsiSnapshot snapshot, CsiCall call, CsiResult result, ClusterTime now)
    {
        if (result.Error.Length > 0)
            return volume.With(snapshot with { Problem = Again(snapshot.Problem, result.Error, now), MayExist = !result.IsRefused });
        if (call.Kind == CsiCallKind.DeleteSnapshot) return volume.Without(snapshot);

        // The same call tells later whether the snapshot is complete.
        return volume.With(snapshot with
        {
            Handle = result.Handle,
            SizeBytes = result.Bytes,
            IsReady = result.IsReady,
            MayExist = false,
            Problem = result.IsReady ? CsiProblem.None : Again(snapshot.Problem, "", now),
        });
    }

    private static CsiProblem Again(CsiProblem before, string error, ClusterTime now)
    {
        int failures = Math.Min(before.Failures, int.MaxValue - 2) + 1;
        string text = string.Concat(error.EnumerateRunes().Take(MaxError)).ReplaceLineEndings(" ").Trim();
        return new(TextRules.Printable(text), failures, now + BackOff.After(failures, FirstDelay, LongestDelay));
    }

    /// <summary>Checks an answer before it is stored.</summary>
    private static string? FindFault(CsiCall call, CsiResult result)
    {
        if (call.Kind is CsiCallKind.Create or CsiCallKind.CreateSnapshot && result.Handle.Length == 0) return "the driver's response has no id";
        return result.Handle.Length + CsiVolumeSpecValidator.LengthOf([result.Context, .. result.Accessible]) > CsiVolumeSpecValidator.MaxText
            ? $"the driver's response has more than {CsiVolumeSpecValidator.MaxText} characters"
            : null;
    }

    private static string Describe(StoreView view, CsiVolume volume, CsiCall call)
    {
        string node = view.GetNode(call.NodeId)?.Name ?? $"node {call.NodeId}";
        return call.Kind switch
        {
            CsiCallKind.Create when volume.Removing => "checking whether it was created",
            CsiCallKind.Create => "creating",
            CsiCallKind.Delete => "deleting",
            CsiCallKind.Expand => "expanding",
            CsiCallKind.Attach => $"attaching to {node}",
            CsiCallKind.Detach => $"detaching from {node}",
            CsiCallKind.Mount => $"mounting on {node}",
            CsiCallKind.Unmount => $"unmounting on {node}",
            CsiCallKind.ExpandOnNode => $"expanding on {node}",
            CsiCallKind.CreateSnapshot => $"creating snapshot {call.Snapshot}",
            _ => $"deleting snapshot {call.Snapshot}",
        };
    }
}
