using Cluster.Api.Codec;
using Google.Protobuf;

namespace Cluster.Agent.Standalone;

/// <summary>Stores the local networks on disk.</summary>
internal sealed class LocalNetworkFiles(string directory) : LocalFiles<NetworkId, NetworkRecord>(directory)
{
    protected override ReadOnlySpan<byte> Magic => "CLUSTNET"u8;

    protected override NetworkId IdOf(NetworkRecord record) => record.Id;

    protected override IMessage ToProto(NetworkRecord record) => record.ToProto();

    protected override NetworkRecord Parse(ReadOnlySpan<byte> content) => Api.V1.Network.Parser.ParseFrom(content).ToModel();
}
