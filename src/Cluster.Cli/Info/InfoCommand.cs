using System.Globalization;
using Cluster.Api.V1;
using Cluster.Cli.Encryption;
using Cluster.Model.Time;
using Grpc.Core;
using OverlaySettings = Cluster.Model.Specs.OverlaySettings;

namespace Cluster.Cli.Info;

/// <summary>
/// <c>info</c>: shows this machine's cluster and role. Also works outside a cluster, and when no manager responds.
/// </summary>
internal sealed class InfoCommand : CliCommand
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(3);

    private readonly Option<string> _format;

    public InfoCommand(CliContext context)
        : base(context, "info", "Show the state of this machine and its cluster") =>
        _format = Text("--format", "json, or a TEMPLATE such as '{{.LocalNodeState}}'", "-f");

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        GetNodeStatusResponse status = await daemon.CallAsync(
            () => daemon.ConnectedNode.GetStatusAsync(new GetNodeStatusRequest(), daemon.Soon(ct)));
        JsonObject json = new()
        {
            ["LocalNodeState"] = status.State.ToString().ToLowerInvariant(),
            ["NodeID"] = status.NodeId,
            ["Cluster"] = status.ClusterId,
            ["Role"] = status.NodeId.Length == 0 ? "" : status.Role.ToString().ToLowerInvariant(),
            ["Managers"] = JsonText.Of(status.Managers),
            ["ConnectedManager"] = status.ConnectedManager,
            ["Warning"] = WarningOf(status),
            ["CertificateExpiry"] = status.CertificateNotAfterTicks == 0 ? "" : HumanText.Rfc3339(new ClusterTime(status.CertificateNotAfterTicks)),
            ["ServerVersion"] = status.DaemonVersion,
            ["Error"] = status.Error,
        };
        EncryptionInfo.AddLocal(json, status);
        if (await ClusterAsync(status, daemon, ct) is { } cluster)
        {
            AddSettings(json, cluster.Spec);
            await EncryptionInfo.AddClusterAsync(json, cluster, daemon, ct);
        }

        if (ObjectFormat.Render(flags.GetValue(_format), json) is { } asked)
        {
            await Output.WriteLineAsync(asked);
            return;
        }

        foreach ((string key, JsonNode? value) in json)
        {
            string text = value is JsonArray array ? string.Join(", ", array.Select(item => item!.GetValue<string>())) : value!.GetValue<string>();
            if (text.Length > 0) await Output.WriteLineAsync(string.Create(CultureInfo.InvariantCulture, $"{key + ":",-20}{Visible.Value(text)}"));
        }
    }

    private static string WarningOf(GetNodeStatusResponse status)
    {
        if (status.State != LocalNodeState.Active || status.ConnectedManager.Length > 0) return "";
        string why = status.ConnectionError.Length > 0 ? status.ConnectionError : "no manager has responded yet";
        return $"this node is not connected to a manager, and keeps trying ({why.ReplaceLineEndings(" ")})";
    }

    /// <summary>Returns null if this node is not a manager, or if the cluster does not respond.</summary>
    private static async Task<ClusterInfo?> ClusterAsync(GetNodeStatusResponse status, DaemonConnection daemon, CancellationToken ct)
    {
        if (status.State != LocalNodeState.Active || status.Role != NodeRole.Manager) return null;
        try
        {
            return (await daemon.Control.GetClusterAsync(
                new GetClusterRequest(), deadline: daemon.Within(Timeout), cancellationToken: ct)).Cluster;
        }
        catch (RpcException) when (!ct.IsCancellationRequested)
        {
            return null;
        }
    }

    private static void AddSettings(JsonObject json, ClusterSpec spec)
    {
        json["Autolock"] = spec.Autolock ? "true" : "false";
        json["TaskHistoryLimit"] = spec.TaskHistoryLimit.ToString(CultureInfo.InvariantCulture);
        Model.Logs.LogRetention logs = LogCodec.ToModel(spec.LogRetention);
        json["LogRetention"] = GoDuration.Format(logs.MaxAge);
        json["LogRetentionSize"] = ByteSize.Format(logs.MaxBytes);
        json["HeartbeatPeriod"] = GoDuration.Format(new TimeSpan(spec.HeartbeatPeriodTicks));
        json["NodeCertExpiry"] = GoDuration.Format(new TimeSpan(spec.CertificateExpiryTicks));
        OverlaySettings overlays = spec.ToModel().Overlays;
        json["DefaultAddrPool"] = JsonText.Of(overlays.AddressPools.Select(pool => pool.ToString()));
        json["SubnetSize"] = overlays.SubnetPrefixLength.ToString(CultureInfo.InvariantCulture);
        json["DataPathPort"] = overlays.DataPathPort.ToString(CultureInfo.InvariantCulture);
    }
}
