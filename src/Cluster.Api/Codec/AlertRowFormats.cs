using Cluster.Model.Alerts;
using Case = Cluster.Api.Storage.Row.RowOneofCase;

namespace Cluster.Api.Codec;

/// <summary>The stored form of receivers, their alerts, and silences.</summary>
internal static class AlertRowFormats
{
    public static readonly RowFormat Receivers = new RowFormat<ReceiverId, ReceiverRecord, V1.AlertReceiver>(
        Case.AlertReceiver,
        "alert_receiver",
        static proto => new() { AlertReceiver = proto },
        static row => row.AlertReceiver
    )
    {
        WriteRow = AlertCodec.ToStorageProto,
        ReadRow = AlertCodec.ToModel,
        WriteKey = static id => new() { Id = id.ToString() },
        ReadKey = static proto => FieldReader.RequiredId<ReceiverId>(proto.Id, "id"),
    };

    public static readonly RowFormat Alerts = new RowFormat<AlertKey, AlertRecord, Storage.AlertState>(
        Case.Alert,
        "alert",
        static proto => new() { Alert = proto },
        static row => row.Alert
    )
    {
        WriteRow = WriteRecord,
        ReadRow = ReadRecord,
        WriteKey = static key => new() { ReceiverId = key.ReceiverId.ToString(), ProblemId = key.ProblemId },
        ReadKey = ReadKey,
    };

    public static readonly RowFormat Silences = new RowFormat<SilenceId, SilenceRecord, V1.AlertSilence>(
        Case.AlertSilence,
        "alert_silence",
        static proto => new() { AlertSilence = proto },
        static row => row.AlertSilence
    )
    {
        WriteRow = AlertCodec.ToProto,
        ReadRow = AlertCodec.ToModel,
        WriteKey = static id => new() { Id = id.ToString() },
        ReadKey = static proto => FieldReader.RequiredId<SilenceId>(proto.Id, "id"),
    };

    private static AlertKey ReadKey(Storage.AlertState proto) =>
        new(FieldReader.RequiredId<ReceiverId>(proto.ReceiverId, "receiver_id"), proto.ProblemId);

    private static Storage.AlertState WriteRecord(AlertRecord model) =>
        new()
        {
            ReceiverId = model.Key.ReceiverId.ToString(),
            ProblemId = model.Key.ProblemId,
            PresentSinceTicks = model.PresentSince.Ticks,
            AbsentSinceTicks = model.AbsentSince.Ticks,
            LastedTicks = model.Lasted.Ticks,
            FiringsTicks = { model.Firings.Select(static time => time.Ticks) },
            Alert = model.Alert is { } alert ? WriteAlert(alert) : null,
        };

    private static AlertRecord ReadRecord(Storage.AlertState proto) =>
        new()
        {
            Key = ReadKey(proto),
            PresentSince = FieldReader.Time(proto.PresentSinceTicks, "present_since_ticks"),
            AbsentSince = FieldReader.Time(proto.AbsentSinceTicks, "absent_since_ticks"),
            Lasted = TimeSpan.FromTicks(proto.LastedTicks),
            Firings = proto.FiringsTicks.Select(static ticks => FieldReader.Time(ticks, "firings_ticks")).ToValueList(),
            Alert = proto.Alert is null ? null : FieldReader.Required(proto.Alert, "alert", ReadAlert),
        };

    private static Storage.FiredAlert WriteAlert(FiredAlert model) =>
        new()
        {
            Id = model.Id,
            Content = WriteContent(model.Content),
            FiredAtTicks = model.FiredAt.Ticks,
            ResolvedAtTicks = model.ResolvedAt.Ticks,
            Flapping = model.IsFlapping,
            Escalated = model.IsEscalated,
            Sent = model.IsSent,
            Rejections = model.Rejections,
            RetryAtTicks = model.RetryAt.Ticks,
        };

    private static FiredAlert ReadAlert(Storage.FiredAlert proto) =>
        new()
        {
            Id = proto.Id,
            Content = FieldReader.Required(proto.Content, "content", ReadContent),
            FiredAt = FieldReader.Time(proto.FiredAtTicks, "fired_at_ticks"),
            ResolvedAt = FieldReader.Time(proto.ResolvedAtTicks, "resolved_at_ticks"),
            IsFlapping = proto.Flapping,
            IsEscalated = proto.Escalated,
            IsSent = proto.Sent,
            Rejections = proto.Rejections,
            RetryAt = FieldReader.Time(proto.RetryAtTicks, "retry_at_ticks"),
        };

    private static Storage.AlertContent WriteContent(AlertContent model) =>
        new()
        {
            ProblemId = model.ProblemId,
            Kind = model.Kind,
            Critical = model.IsCritical,
            SubjectKind = model.SubjectKind,
            SubjectId = model.SubjectId,
            SubjectName = model.SubjectName,
            Stack = model.Stack,
            SinceTicks = model.Since.Ticks,
            Summary = model.Summary,
            Reason = model.Reason,
            NextCommand = model.NextCommand,
            Related = { model.Related },
            RelatedCount = model.RelatedCount,
        };

    private static AlertContent ReadContent(Storage.AlertContent proto) =>
        new()
        {
            ProblemId = proto.ProblemId,
            Kind = proto.Kind,
            IsCritical = proto.Critical,
            SubjectKind = proto.SubjectKind,
            SubjectId = proto.SubjectId,
            SubjectName = proto.SubjectName,
            Stack = proto.Stack,
            Since = FieldReader.Time(proto.SinceTicks, "since_ticks"),
            Summary = proto.Summary,
            Reason = proto.Reason,
            NextCommand = proto.NextCommand,
            Related = FieldReader.Texts(proto.Related),
            RelatedCount = proto.RelatedCount,
        };
}
