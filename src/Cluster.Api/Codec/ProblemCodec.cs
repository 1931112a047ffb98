using Cluster.Model.Problems;

namespace Cluster.Api.Codec;

/// <summary>Encodes problems, for the store and for the API.</summary>
public static class ProblemCodec
{
    public static V1.Problem ToProto(this ProblemRecord model) =>
        new()
        {
            Id = model.Id,
            Kind = model.Kind,
            Severity = (V1.ProblemSeverity)model.Severity,
            SubjectKind = model.Subject.Kind,
            SubjectId = model.Subject.Id,
            SubjectName = model.Subject.Name,
            Stack = model.Stack,
            SinceTicks = model.Since.Ticks,
            Summary = model.Summary,
            Reason = model.Reason,
            NextCommand = model.NextCommand,
            CausedBy = model.CausedBy,
            ExpectedUntilTicks = model.ExpectedUntil.Ticks,
        };

    public static ProblemRecord ToModel(this V1.Problem proto) =>
        new()
        {
            Id = proto.Id,
            Kind = proto.Kind,
            Severity = (ProblemSeverity)proto.Severity,
            Subject = new(proto.SubjectKind, proto.SubjectId, proto.SubjectName),
            Stack = proto.Stack,
            Since = FieldReader.Time(proto.SinceTicks, "since_ticks"),
            Summary = proto.Summary,
            Reason = proto.Reason,
            NextCommand = proto.NextCommand,
            CausedBy = proto.CausedBy,
            ExpectedUntil = FieldReader.Time(proto.ExpectedUntilTicks, "expected_until_ticks"),
        };
}
