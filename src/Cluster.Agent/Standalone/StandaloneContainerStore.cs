using Google.Protobuf;

namespace Cluster.Agent.Standalone;

/// <summary>Stores the standalone containers on disk.</summary>
internal sealed class StandaloneContainerStore(string directory) : LocalFiles<TaskId, StandaloneContainer>(directory)
{
    protected override ReadOnlySpan<byte> Magic => "CLUSTCON"u8;

    protected override TaskId IdOf(StandaloneContainer record) => record.Id;

    protected override IMessage ToProto(StandaloneContainer record) => record.ToProto();

    protected override StandaloneContainer Parse(ReadOnlySpan<byte> content) => Api.V1.LocalContainer.Parser.ParseFrom(content).ToModel();
}
