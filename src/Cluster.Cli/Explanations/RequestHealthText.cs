using System.Globalization;
using Cluster.Api.V1;
using Cluster.Model.Objects;
using Cluster.Model.Routes;
using Grpc.Core;

namespace Cluster.Cli.Explanations;

/// <summary>Says whether a routed service fails its requests, which the states of its tasks do not show.</summary>
internal static class RequestHealthText
{
    /// <summary>The part of the requests from which failures are reported. The dashboard uses the same.</summary>
    private const double NotableErrors = 0.05;

    /// <summary>Returns the lines of <c>explain</c>.</summary>
    public static async Task<IReadOnlyList<string>> TellAsync(
        DaemonConnection daemon,
        ServiceRecord service,
        CancellationToken ct
    )
    {
        List<string> lines = [];
        if (await ReadAsync(daemon, service, ct) is { Requests: > 0 } usage)
        {
            double failing = Math.Min(1, usage.Errors / usage.Requests);
            if (failing >= NotableErrors)
            {
                string percent = (100 * failing).ToString("0", CultureInfo.InvariantCulture);
                lines.Add($"{percent}% of its requests in the last minute failed with status 5xx or got no response");
                lines.Add($"  'cluster service logs {service.Spec.Name}' may show why");
            }
        }

        if (Model.Objects.FirstResponseCheck.FailureOf(service) is { } failure)
        {
            lines.Add(failure);
        }

        if (service.Update is { Warning.Length: > 0 } update)
        {
            lines.Add($"its last update completed with {update.Warning}");
        }

        return lines;
    }

    private static async Task<UsageFigures?> ReadAsync(
        DaemonConnection daemon,
        ServiceRecord service,
        CancellationToken ct
    )
    {
        if (!RouteTable.MayHaveRoutes(service.Spec, readsLabels: true))
        {
            return null;
        }

        try
        {
            ReadPresentUsageResponse usage = await daemon.CallAsync(() =>
                daemon.Insight.ReadPresentUsageAsync(new ReadPresentUsageRequest(), daemon.Soon(ct))
            );
            return usage.Services.TryGetValue(service.Id.ToString(), out UsageFigures? figures) ? figures : null;
        }
        catch (RpcException e) when (e.StatusCode is StatusCode.Unimplemented or StatusCode.DeadlineExceeded)
        {
            // The rest of the explanation needs no metrics.
            return null;
        }
    }
}
