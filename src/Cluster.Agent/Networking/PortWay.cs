using Cluster.Api.Codec;
using V1 = Cluster.Api.V1;

namespace Cluster.Agent.Networking;

/// <summary>What the kernel of this node does with connections. <c>insight.proto</c> explains the fields.</summary>
/// <param name="Arrivals">Where packets from the mesh's tunnel go.</param>
public sealed record KernelTrace(
    IReadOnlyList<PortWay> Ways, IReadOnlyList<(PortProtocol Protocol, WayTarget Target)> Arrivals,
    IReadOnlyList<string> Problems)
{
    internal V1.NodeAnswer ToProto() => new()
    {
        Ways = { Ways.Select(static way => way.ToProto()) },
        Arrivals =
        {
            Arrivals.Select(static one =>
                new V1.TunnelArrival { Protocol = one.Protocol.ToProto(), Target = one.Target.ToProto() }),
        },
        Problems = { Problems },
    };
}

public enum WayKind
{
    Closed,
    Mesh,
    MeshIpvs,
    Loopback,
    Host,
}

/// <summary>The way of a connection to one published port. The network driver fills it in rule by rule.</summary>
public sealed class PortWay(PortProtocol protocol, int port)
{
    public WayKind Kind { get; set; }

    public bool KeepsClients { get; set; }

    public List<KernelRule> Rules { get; } = [];

    public List<WayTarget> Targets { get; } = [];

    public List<string> Problems { get; } = [];

    internal V1.PortWay ToProto() => new()
    {
        Protocol = protocol.ToProto(),
        Port = port,
        Kind = Kind switch
        {
            WayKind.Mesh => V1.WayKind.Mesh,
            WayKind.MeshIpvs => V1.WayKind.MeshIpvs,
            WayKind.Loopback => V1.WayKind.Loopback,
            WayKind.Host => V1.WayKind.Host,
            _ => V1.WayKind.Closed,
        },
        KeepsClients = KeepsClients,
        Rules = { Rules.Select(static rule => rule.ToProto()) },
        Targets = { Targets.Select(static target => target.ToProto()) },
        Problems = { Problems },
    };
}

public sealed record KernelRule(string Place, string Text)
{
    internal V1.KernelRule ToProto() => new() { Place = Place, Text = Text };
}

public sealed record WayTarget(string Address, int Port, double Share)
{
    public string TunnelTo { get; init; } = "";

    public TaskId TaskId { get; init; }

    public string TaskAddress { get; init; } = "";

    /// <summary>The rule that leads into the tunnel or out of it.</summary>
    public KernelRule? Rule { get; init; }

    public string Problem { get; init; } = "";

    internal V1.WayTarget ToProto() => new()
    {
        Address = Address,
        Port = Port,
        Share = (float)Share,
        TunnelTo = TunnelTo,
        TaskId = TaskId.IsNone ? "" : TaskId.ToString(),
        TaskAddress = TaskAddress,
        Rules = { Rule is null ? [] : new[] { Rule.ToProto() } },
        Problem = Problem,
    };
}
