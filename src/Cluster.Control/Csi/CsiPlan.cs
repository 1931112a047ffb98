using Cluster.Model.Csi;

namespace Cluster.Control.Csi;

/// <summary>
/// Decides the next call of one volume. It turns attachments towards the volume's users, and lists the steps that are
/// open. Of those that can be made now, the one that has been due for longest becomes the call, so that a failing node
/// does not hold up the others. A step that cannot be made gets the reason. An instance makes one decision.
/// </summary>
internal sealed class CsiPlan(StoreView view, CsiVolume present, ClusterTime now, ulong number)
{
    /// <summary>The timeout doubles with each failure, since formatting a disk may take minutes.</summary>
    private static readonly TimeSpan FirstTimeout = TimeSpan.FromSeconds(15), LongestTimeout = TimeSpan.FromMinutes(4);

    private CsiVolume _volume = present;
    private (CsiCall Call, ClusterTime Due)? _next;
    private CsiController? _controller;

    /// <summary>The time at which a failed step is due again.</summary>
    public ClusterTime? NextWake { get; private set; }

    /// <summary>Whether the node will never report again, so that nothing can be unmounted there.</summary>
    public static bool IsGone(NodeRecord? node) => node is null or { Status.HasLeft: true };

    public static string? FindMissingSecret(StoreView view, CsiVolumeSpec spec) =>
        spec.Secrets.Items.Values.FirstOrDefault(name => view.FindSecretByName(SecretKind.Secret, name) is null);

    /// <summary>Returns the record as it should be now, or null if nothing is left of the volume.</summary>
    public CsiVolume? Decide()
    {
        // The runner reports the end of a call by its timeout. Only a lost node is not worth waiting for.
        if (_volume.Call is { } open)
        {
            if (view.GetNode(open.Runner) is { Status.State: not NodeState.Down }) return _volume;
            _volume = CsiOutcomes.After(_volume, open, CsiResult.Failed($"{NameOf(open.Runner)} is down"), now)!;
        }

        if (_volume is { Removing: true, Info: null, MayExist: false }) return null;
        _controller = CsiControllers.Choose(view, _volume);
        if (_volume.Info is { } info)
        {
            foreach (CsiAttachment attachment in _volume.Attachments) Turn(attachment, info);
            AddAttachments(info);
            foreach (CsiSnapshot snapshot in _volume.Snapshots) PlanSnapshot(snapshot);
        }

        CsiProblem problem = PlanVolume();
        _volume = _volume with { Problem = problem };
        foreach (CsiAttachment attachment in _volume.Attachments) _volume = _volume.With(attachment with { Problem = Plan(attachment) });
        return _next is { } next ? Begin(next.Call) : _volume;
    }

    private bool IsWanted(NodeId node) => _volume.Users.Any(user => user.NodeId == node);

    /// <summary>Turns an attachment around if it moves the wrong way, and skips the steps that need no call.</summary>
    private void Turn(CsiAttachment attachment, CsiVolumeInfo info)
    {
        NodeRecord? node = view.GetNode(attachment.NodeId);
        bool isWanted = !IsGone(node) && IsWanted(attachment.NodeId);
        CsiAttachmentState state = attachment.State switch
        {
            _ when IsGone(node) => CsiAttachmentState.Detaching,
            CsiAttachmentState.Attaching or CsiAttachmentState.Detaching => isWanted ? CsiAttachmentState.Attaching : CsiAttachmentState.Detaching,
            CsiAttachmentState.Mounted when isWanted && attachment.Boot == node!.Description.CsiBoot => CsiAttachmentState.Mounted,
            _ => isWanted ? CsiAttachmentState.Mounting : CsiAttachmentState.Unmounting,
        };
        if (state == CsiAttachmentState.Attaching && !info.NeedsAttach) state = CsiAttachmentState.Mounting;
        if (state == CsiAttachmentState.Detaching && !info.NeedsAttach) _volume = _volume.Without(attachment);
        else if (state != attachment.State) _volume = _volume.With(attachment with { State = state, Problem = CsiProblem.None });
    }

    private void AddAttachments(CsiVolumeInfo info)
    {
        foreach (NodeId id in _volume.Users.Select(static user => user.NodeId).Distinct())
        {
            if (_volume.Spec.IsExclusive && !_volume.Attachments.IsEmpty) return;
            if (_volume.AttachmentOn(id) is not null || view.GetNode(id) is not { Status.State: NodeState.Ready } node) continue;
            if (CsiDriver.On(node, _volume.Spec.Driver) is not { NodeHandle.Length: > 0 } driver) continue;
            _volume = _volume.With(
                new CsiAttachment(id, driver.NodeHandle, info.NeedsAttach ? CsiAttachmentState.Attaching : CsiAttachmentState.Mounting));
        }
    }

    private CsiProblem PlanVolume()
    {
        CsiProblem problem = _volume.Problem;
        if (_volume.Info is null) return OnController(CsiCallKind.Create, problem, call => call with { Bytes = _volume.Spec.RequiredBytes });
        if (_volume.Removing)
        {
            return _volume is { Attachments.IsEmpty: true, Snapshots.IsEmpty: true, Users.IsEmpty: true }
                ? OnController(CsiCallKind.Delete, problem, static call => call)
                : _volume.Users.Select(user => ExplainAbsence(user.NodeId)).OfType<string>().FirstOrDefault() is { } absence
                    ? new(absence)
                    : CsiProblem.None;
        }

        if (!_volume.MustGrow)
        {
            // The user may have withdrawn an expansion that no node has carried out.
            SetNodeBytes(Math.Min(_volume.Info.NodeBytes, _volume.Info.CapacityBytes));
            return CsiProblem.None;
        }

        if (_controller?.Driver.Has(CsiFeatures.Expand) == false) return PlanExpansionOnNodes();
        return _controller?.Driver.Has(CsiFeatures.ExpandInUse) == false && !_volume.Attachments.IsEmpty
            ? new($"the driver expands only unused volumes: 'cluster volume update --availability drain {_volume.Name}' stops its tasks")
            : OnController(CsiCallKind.Expand, problem, call => call with { Bytes = _volume.Spec.RequiredBytes });
    }

    /// <summary>
    /// A driver may expand volumes with NodeExpandVolume alone (the CSI specification's VolumeExpansion, example 3). The
    /// capacity rises when a node has done so.
    /// </summary>
    private CsiProblem PlanExpansionOnNodes()
    {
        if (_volume.Spec.Sharing == CsiSharing.ReadOnly || !CsiControllers.ExpandsOnNodes(view, _volume))
            return new($"the driver {_volume.Spec.Driver} cannot expand this volume");
        SetNodeBytes(_volume.Spec.RequiredBytes);
        return _volume.Attachments.IsEmpty
            ? new("the driver expands only mounted volumes, so it grows when a task next uses it")
            : CsiProblem.None;
    }

    private void SetNodeBytes(long bytes) => _volume = _volume with { Info = _volume.Info! with { NodeBytes = bytes } };

    private void PlanSnapshot(CsiSnapshot snapshot)
    {
        if (snapshot is { IsReady: true, Removing: false }) return;
        if (snapshot is { Removing: true, Handle.Length: 0, MayExist: false })
        {
            _volume = _volume.Without(snapshot);
            return;
        }

        CsiCallKind kind = snapshot is { Removing: true, Handle.Length: > 0 } ? CsiCallKind.DeleteSnapshot : CsiCallKind.CreateSnapshot;

        // Agents that do not identify volumes are from before snapshots had parameters, and would leave them out.
        bool needsParameters = kind == CsiCallKind.CreateSnapshot && !snapshot.Parameters.Items.IsEmpty;
        if (needsParameters && _controller is { Node: { Description.IdentifiesVolumes: false } old })
        {
            _volume = _volume.With(snapshot with { Problem = new($"the agent of {old.Name} is too old to pass snapshot parameters: upgrade it") });
            return;
        }

        _volume = _volume.With(snapshot with { Problem = OnController(kind, snapshot.Problem, call => call with { Snapshot = snapshot.Name }) });
    }

    private CsiProblem Plan(CsiAttachment attachment) => attachment.State switch
    {
        CsiAttachmentState.Attaching => OnController(CsiCallKind.Attach, attachment.Problem, call => call with { NodeId = attachment.NodeId }),
        CsiAttachmentState.Detaching => OnController(CsiCallKind.Detach, attachment.Problem, call => call with { NodeId = attachment.NodeId }),
        CsiAttachmentState.Mounting => OnNode(CsiCallKind.Mount, attachment),
        CsiAttachmentState.Unmounting => OnNode(CsiCallKind.Unmount, attachment),
        _ when attachment.Bytes < _volume.Info!.NodeBytes && _volume.Spec.Sharing != CsiSharing.ReadOnly =>
            OnNode(CsiCallKind.ExpandOnNode, attachment),
        _ => CsiProblem.None,
    };

    private CsiProblem OnController(CsiCallKind kind, CsiProblem problem, Func<CsiCall, CsiCall> complete) => _controller is null
        ? new(CsiControllers.ExplainNone(view, _volume))
        : Offer(complete(NewCall(kind, _controller.Node.Id, problem)), problem);

    private CsiProblem OnNode(CsiCallKind kind, CsiAttachment attachment)
    {
        if (ExplainAbsence(attachment.NodeId) is { } absence) return new(absence);
        NodeRecord node = view.GetNode(attachment.NodeId)!;
        if (CsiDriver.On(node, _volume.Spec.Driver) is not { NodeHandle.Length: > 0 } driver)
            return new($"the driver {_volume.Spec.Driver} does not respond on {node.Name}");
        bool addsCapacity = kind == CsiCallKind.ExpandOnNode && _volume.Info!.NodeBytes > _volume.Info.CapacityBytes;
        if (addsCapacity && !driver.Has(CsiFeatures.ExpandOnNode)) return new($"the driver {driver.Name} cannot expand volumes on {node.Name}");
        CsiCall call = NewCall(kind, node.Id, attachment.Problem) with { NodeId = node.Id, Boot = node.Description.CsiBoot };
        return Offer(call with { Bytes = _volume.Info!.NodeBytes }, attachment.Problem);
    }

    private string? ExplainAbsence(NodeId id) => view.GetNode(id) is { Status.State: NodeState.Ready }
        ? null
        : $"{NameOf(id)} is down and may still use the volume: bring it back, or power it off and run 'cluster node rm {NameOf(id)}'";

    /// <summary>Considers a call, and returns the problem that its step has now. The last error stays visible.</summary>
    private CsiProblem Offer(CsiCall call, CsiProblem problem)
    {
        if (call.Kind != CsiCallKind.Unmount && FindMissingSecret(view, _volume.Spec) is { } secret)
            return new($"the secret {secret} does not exist");
        if (problem.RetryAt > now) NextWake = ReconcileResult.Earlier(NextWake, problem.RetryAt);
        else if (_next is not { } other || problem.RetryAt < other.Due) _next = (call, problem.RetryAt);
        return problem.RetryAt.IsNone ? CsiProblem.None : problem;
    }

    private CsiCall NewCall(CsiCallKind kind, NodeId runner, CsiProblem problem) =>
        new(kind, number, runner, BackOff.After(problem.Failures + 1, FirstTimeout, LongestTimeout));

    private CsiVolume Begin(CsiCall call)
    {
        CsiVolume next = _volume with { Call = call };
        if (call.IsOfNode) return next;
        next = next with { Controller = call.Runner, ControllerTopology = _controller!.Driver.Topology };
        if (call.Kind == CsiCallKind.Create) return next with { MayExist = true };
        return call.Kind == CsiCallKind.CreateSnapshot ? next.With(next.FindSnapshot(call.Snapshot)! with { MayExist = true }) : next;
    }

    private string NameOf(NodeId id) => view.GetNode(id)?.Name ?? $"node {id}";
}
