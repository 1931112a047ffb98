namespace Cluster.Control.Members;

/// <summary>One slot of a <see cref="MemberSet"/>.</summary>
/// <param name="IsAvailable">Whether it has a ready task that nothing has begun to stop, on a node that is heard, or needs none now.</param>
internal sealed record Member(ServiceRecord Service, SlotHealth Slot, bool IsAvailable)
{
    public SlotKey Key => new(Service.Id, Slot.Current.Slot);

    public string Name => $"{Service.Spec.Name}.{Slot.Current.Slot}";

    /// <summary>The task that serves, or else the one that is meant to.</summary>
    public TaskRecord Task => Slot.Running ?? Slot.Current;

    public bool IsPrimary => Slot.Running is { Status.IsPrimary: true };

    /// <summary>Whether a stop would end a running program. One that is not ready may still hold a vote.</summary>
    public bool IsRunning => Task is { AssignedState: TaskState.Running, Status.State: TaskState.Running };
}
