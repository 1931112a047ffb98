using Cluster.Api.V1;
using Cluster.Control.Dispatcher;
using Cluster.Manager.Api;

namespace Cluster.Manager.Dispatcher;

/// <summary>Encodes the session reports that managers send to the leader.</summary>
internal static class SessionReportCodec
{
    public static SessionState ToProto(this SessionReport report)
    {
        SessionState state = new()
        {
            NodeId = report.NodeId.ToString(),
            Epoch = report.Epoch,
            HeartbeatPeriodTicks = report.HeartbeatPeriod.Ticks,
            AgeTicks = report.HeartbeatAge.Ticks,
        };
        if (report.ClockSkew is { } skew) state.ClockSkewTicks = skew.Ticks;
        return state;
    }

    /// <param name="state">The received message.</param>
    /// <param name="sendersSkew">How far the sending manager's clock is ahead of this manager's.</param>
    public static SessionReport ToModel(this SessionState? state, TimeSpan sendersSkew = default) => state is null
        ? throw Replies.Refused(ErrorKind.Invalid, "session: missing")
        : new SessionReport(
            ReadNode(state.NodeId),
            state.Epoch,
            new TimeSpan(Math.Max(0, state.HeartbeatPeriodTicks)),
            new TimeSpan(Math.Max(0, state.AgeTicks)),
            state.HasClockSkewTicks ? WallClocks.CheckedSkew(state.ClockSkewTicks) + sendersSkew : null);

    public static NodeId ReadNode(string text) =>
        NodeId.TryParse(text, out NodeId id) && !id.IsNone ? id : throw Replies.Refused(ErrorKind.Invalid, $"node_id: '{text}' is not an id");
}
