using Cluster.Api.NodeFailures;
using Cluster.Api.V1;
using Grpc.Core;

namespace Cluster.Cli.NodeFailures;

/// <summary><c>explain --without</c>: asks the leader for a forecast, and prints it.</summary>
internal static class ForecastReport
{
    /// <summary>Differs from 1, so that a script can tell an outage from an error.</summary>
    private const int OutageCode = 2;

    /// <returns>The exit code.</returns>
    public static async Task<int> WriteAsync(
        DaemonConnection daemon,
        ForecastFailureRequest request,
        ReportWriter report,
        CancellationToken ct
    )
    {
        FailureForecast forecast = await ReadAsync(daemon, request, ct);
        if (forecast.Truncated && !forecast.IsOutage())
        {
            throw new CliException("too many services or volumes are affected to list them: name a stack or service");
        }

        await report.WriteAsync(ForecastJson.Of(forecast), ForecastText.Of(forecast).Select(Visible.Value));
        return forecast.IsOutage() ? OutageCode : 0;
    }

    private static async Task<FailureForecast> ReadAsync(
        DaemonConnection daemon,
        ForecastFailureRequest request,
        CancellationToken ct
    )
    {
        // The leader does not know which node the user is connected to.
        if (request.Nodes.IndexOf("self") is >= 0 and var index)
        {
            GetNodeRequest self = new() { Node = "self" };
            request.Nodes[index] = (await daemon.CallAsync(() => daemon.Control.GetNodeAsync(self, daemon.Soon(ct))))
                .Node
                .Id;
        }

        try
        {
            return await daemon.CallAsync(() => daemon.Forecasts.ForecastFailureAsync(request, daemon.Soon(ct)));
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.Unimplemented)
        {
            throw new CliException("--without: this manager or the leader runs an older version; upgrade the managers");
        }
    }
}
