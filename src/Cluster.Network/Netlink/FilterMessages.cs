using System.Text;

namespace Cluster.Network.Netlink;

/// <summary>Builds requests for the one BPF filter of ours that sees the IPv4 packets arriving on a device (tc-bpf(8)). Pure.</summary>
internal static class FilterMessages
{
    private const NetlinkFlags Change = NetlinkFlags.Request | NetlinkFlags.Acknowledge;
    private const uint HooksHandle = 0xffff0000, Hooks = 0xfffffff1, Ingress = 0xfffffff2;

    /// <summary>The preference 65,000, which follows those that tc chooses, and the protocol IPv4.</summary>
    private const uint Place = 65_000u << 16 | 0x0008;

    private const ushort Kind = 1, Options = 2, Program = 6, Name = 7, Flags = 8;
    private const int DirectAction = 1, FixedBytes = 20;

    public static byte[] AddHooks(uint sequence, int index) =>
        new NetlinkWriter(NetlinkType.NewQueue, Change | NetlinkFlags.Create | NetlinkFlags.Exclude, sequence)
            .TrafficHeader(index, HooksHandle, Hooks, 0).Text(Kind, "clsact").Build();

    public static byte[] Set(uint sequence, int index, int program, string name) =>
        new NetlinkWriter(NetlinkType.NewFilter, Change | NetlinkFlags.Create | NetlinkFlags.Replace, sequence)
            .TrafficHeader(index, 1, Ingress, Place).Text(Kind, "bpf")
            .Nest(Options, options => options.Number(Program, program).Text(Name, name).Number(Flags, DirectAction)).Build();

    public static byte[] Delete(uint sequence, int index) =>
        new NetlinkWriter(NetlinkType.DeleteFilter, Change, sequence).TrafficHeader(index, 0, Ingress, Place).Build();

    public static byte[] List(uint sequence, int index) =>
        new NetlinkWriter(NetlinkType.GetFilter, NetlinkFlags.Request | NetlinkFlags.Dump, sequence).TrafficHeader(index, 0, Ingress, Place).Build();

    public static string? ParseName(ReadOnlySpan<byte> payload) =>
        NetlinkReader.Attribute(NetlinkReader.Attribute(payload, FixedBytes, Options), 0, Name) is { IsEmpty: false } name
            ? Encoding.UTF8.GetString(name.TrimEnd((byte)0)) : null;
}
