using System.Text;
using System.Text.Unicode;
using static Cluster.Api.V1.Meta;
using static Cluster.Api.V1.Task;
using static Cluster.Api.V1.TaskStatus;
using TaskStatus = Cluster.Model.Objects.TaskStatus;

namespace Cluster.Api.Codec;

/// <summary>
/// A shortcut for the tasks in the log and in snapshots, which are nearly all of their rows. It gives the same bytes and
/// records as <see cref="TaskCodec"/> and the generated messages, without a dozen objects for each. A new field belongs in both.
/// </summary>
internal static class TaskRowCodec
{
    /// <summary>Tasks that were placed together have equal statuses, and share one. Threads may overwrite each other's without harm.</summary>
    private static TaskStatus _lastStatus = TaskStatus.New;

    public static void Write(TaskRecord task, WireWriter row)
    {
        int begin = row.Begin(Storage.Row.TaskFieldNumber);
        row.Id(IdFieldNumber, task.Id.Value);
        Write(task.Meta, row);
        row.Id(ServiceIdFieldNumber, task.ServiceId.Value);
        row.Number(SlotFieldNumber, task.Slot);
        row.Id(TemplateIdFieldNumber, task.Template.Value);
        row.Id(NodeIdFieldNumber, task.NodeId.Value);
        row.Number(DesiredStateFieldNumber, (long)task.DesiredState.ToProto());
        Write(task.Status, row);
        row.Number(StartAfterTicksFieldNumber, task.StartAfter.Ticks);
        foreach (HostPort port in task.HostPorts) row.Message(HostPortsFieldNumber, port.ToProto());
        foreach (AttachedAddress address in task.Addresses) row.Message(AddressesFieldNumber, address.ToProto());
        row.Id(SlotNodeIdFieldNumber, task.SlotNode.Value);
        row.Number(WaitsForOthersFieldNumber, task.WaitsForOthers ? 1 : 0);
        foreach (GenericResource resource in task.Generic) row.Message(GenericFieldNumber, resource.ToProto());
        row.Number(KeptFieldNumber, task.IsKept ? 1 : 0);
        row.Number(EndedBeforeFieldNumber, task.EndedBefore);
        row.Number(FirstEndedAtTicksFieldNumber, task.FirstEndedAt.Ticks);
        row.End(begin);
    }

    /// <summary>Returns null unless the row is as <see cref="Write(TaskRecord, WireWriter)"/> makes them. The long way then decides.</summary>
    public static TaskRecord? TryRead(ReadOnlySpan<byte> bytes)
    {
        WireReader row = new(bytes);
        try
        {
            return row.TryBytes(Storage.Row.TaskFieldNumber, out ReadOnlySpan<byte> task) && row.Rest.IsEmpty ? ReadTask(new(task)) : null;
        }
        catch (CodecException)
        {
            return null;
        }
    }

    private static void Write(ObjectMeta meta, WireWriter task)
    {
        int begin = task.Begin(MetaFieldNumber);
        task.Number(CreatedVersionFieldNumber, (long)meta.CreatedVersion);
        task.Number(VersionFieldNumber, (long)meta.Version);
        task.Number(CreatedAtTicksFieldNumber, meta.CreatedAt.Ticks);
        task.Number(UpdatedAtTicksFieldNumber, meta.UpdatedAt.Ticks);
        task.End(begin);
    }

    private static void Write(TaskStatus status, WireWriter task)
    {
        int begin = task.Begin(StatusFieldNumber);
        task.Number(StateFieldNumber, (long)status.State.ToProto());
        task.Number(SinceTicksFieldNumber, status.Since.Ticks);
        task.Text(MessageFieldNumber, status.Message);
        task.Text(ErrorFieldNumber, status.Error);
        task.OptionalNumber(ExitCodeFieldNumber, status.ExitCode);
        task.Number(PidFieldNumber, status.Pid);
        task.Number(DrainingSinceTicksFieldNumber, status.DrainingSince.Ticks);
        task.End(begin);
    }

    private static TaskRecord? ReadTask(WireReader fields)
    {
        TaskRecord task = new()
        {
            Id = new(fields.Id(IdFieldNumber)),
            Meta = ReadMeta(new(fields.Bytes(MetaFieldNumber))),
            ServiceId = new(fields.Id(ServiceIdFieldNumber)),
            Slot = (int)fields.Number(SlotFieldNumber),
            Template = new(fields.Id(TemplateIdFieldNumber)),
            NodeId = new(fields.Id(NodeIdFieldNumber)),
            DesiredState = State(fields.Number(DesiredStateFieldNumber)),
            Status = ReadStatus(new(fields.Bytes(StatusFieldNumber))),
            StartAfter = Time(fields.Number(StartAfterTicksFieldNumber)),
            HostPorts = fields.List(HostPortsFieldNumber, V1.HostPort.Parser, TaskCodec.ToModel),
            Addresses = fields.List(AddressesFieldNumber, V1.AttachedAddress.Parser, NetworkCodec.ToModel),
            SlotNode = new(fields.Id(SlotNodeIdFieldNumber)),
            WaitsForOthers = fields.Number(WaitsForOthersFieldNumber) != 0,
            Generic = fields.List(GenericFieldNumber, V1.GenericResource.Parser, PolicyCodec.ToModel),
            IsKept = fields.Number(KeptFieldNumber) != 0,
            EndedBefore = (int)fields.Number(EndedBeforeFieldNumber),
            FirstEndedAt = Time(fields.Number(FirstEndedAtTicksFieldNumber)),
        };
        return fields.Rest.IsEmpty && !task.Id.IsNone && !task.ServiceId.IsNone && !task.Template.IsNone ? task : null;
    }

    private static ObjectMeta ReadMeta(WireReader fields)
    {
        ObjectMeta meta = new(
            (ulong)fields.Number(CreatedVersionFieldNumber), (ulong)fields.Number(VersionFieldNumber),
            Time(fields.Number(CreatedAtTicksFieldNumber)), Time(fields.Number(UpdatedAtTicksFieldNumber)));
        return fields.Rest.IsEmpty ? meta : throw Unusual();
    }

    private static TaskStatus ReadStatus(WireReader fields)
    {
        TaskStatus last = _lastStatus;
        TaskStatus status = new()
        {
            State = State(fields.Number(StateFieldNumber)),
            Since = Time(fields.Number(SinceTicksFieldNumber)),
            Message = Message(fields.Bytes(MessageFieldNumber), last.Message),
            Error = Text(fields.Bytes(ErrorFieldNumber)),
            ExitCode = (int?)fields.OptionalNumber(ExitCodeFieldNumber),
            Pid = (int)fields.Number(PidFieldNumber),
            DrainingSince = Time(fields.Number(DrainingSinceTicksFieldNumber)),
        };
        if (!fields.Rest.IsEmpty) throw Unusual();
        return status == last ? last : _lastStatus = status;
    }

    private static string Message(ReadOnlySpan<byte> bytes, string last) => Ascii.Equals(bytes, last) ? last : TaskCodec.Shared(Text(bytes));

    private static TaskState State(long number) => ((V1.TaskState)number).ToModel("state");

    private static ClusterTime Time(long ticks) => FieldReader.Time(ticks, "time");

    private static string Text(ReadOnlySpan<byte> bytes) => Utf8.IsValid(bytes) ? Encoding.UTF8.GetString(bytes) : throw Unusual();

    private static CodecException Unusual() => new("task", "is not as this version writes it");
}
