using Cluster.Model.Doctor;

namespace Cluster.Api.Codec;

/// <summary>Encodes the findings of <c>cluster doctor</c>.</summary>
public static class FindingCodec
{
    public static V1.HostFinding ToProto(this Finding model) =>
        new()
        {
            Check = model.Check,
            Failure = model.IsFailure,
            Problem = model.Problem,
            Fix = model.Fix,
        };
}
