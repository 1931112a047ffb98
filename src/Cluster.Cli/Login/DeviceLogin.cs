using Cluster.Api.V1;
using Grpc.Core;

namespace Cluster.Cli.Login;

/// <summary>Logs in with a browser on any device, by the device flow (RFC 8628).</summary>
internal sealed class DeviceLogin(CliContext context, ClusterConnection manager)
{
    private static readonly TimeSpan SlowDown = TimeSpan.FromSeconds(5);

    /// <param name="request">Has everything but the proof.</param>
    /// <param name="ct">Cancelled by Ctrl-C.</param>
    public async Task<LogInResponse> RunAsync(LogInRequest request, CancellationToken ct)
    {
        BeginLoginRequest start = new() { Provider = request.Provider };
        BeginLoginResponse begun = await manager.CallAsync(() =>
            manager.Logins.BeginLoginAsync(start, manager.Soon(ct))
        );
        await context.Error.WriteLineAsync($"Open {begun.Url} on any device, and confirm the code {begun.UserCode}");
        request.DeviceCode = begun.DeviceCode;
        TimeSpan pause = TimeSpan.FromSeconds(begun.IntervalSeconds);
        long started = context.Time.GetTimestamp();
        while (context.Time.GetElapsedTime(started) < TimeSpan.FromSeconds(begun.ExpiresInSeconds))
        {
            await Task.Delay(pause, context.Time, ct);
            LogInResponse response = await PollAsync(request, ct);
            if (response.Identity is not null)
            {
                return response;
            }

            if (response.SlowDown)
            {
                pause += SlowDown;
            }
        }

        throw new CliException("the code has expired before it was confirmed: try again");
    }

    private async Task<LogInResponse> PollAsync(LogInRequest request, CancellationToken ct)
    {
        try
        {
            return await manager.CallAsync(() => manager.Logins.LogInAsync(request, manager.Soon(ct)));
        }
        catch (RpcException e) when (e.StatusCode is StatusCode.Unavailable or StatusCode.ResourceExhausted)
        {
            return new LogInResponse { SlowDown = true };
        }
    }
}
