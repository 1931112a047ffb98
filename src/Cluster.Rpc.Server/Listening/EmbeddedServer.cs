using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cluster.Rpc.Server.Listening;

/// <summary>A web server within a program: several can run in one, none takes its signals, reads configuration, or logs unless told to.</summary>
public static class UnattendedServer
{
    /// <param name="stopGrace">How long requests may go on when it is told to stop.</param>
    /// <param name="loggers">Null: it does not log.</param>
    public static WebApplicationBuilder CreateBuilder(TimeSpan stopGrace, ILoggerFactory? loggers = null)
    {
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.Services.AddSingleton(loggers ?? NullLoggerFactory.Instance);
        builder.Services.AddSingleton<IHostLifetime, UnattendedLifetime>();
        builder.Services.Configure<HostOptions>(host => host.ShutdownTimeout = stopGrace);
        builder.WebHost.UseKestrelCore().UseKestrelHttpsConfiguration();
        return builder;
    }

    /// <summary>Lets one that has begun go on until the token is cancelled.</summary>
    public static async Task ServeAsync(this WebApplication server, CancellationToken ct)
    {
        TaskCompletionSource cancelled = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await using (ct.Register(cancelled.SetResult)) await cancelled.Task;
        await server.StopAsync(CancellationToken.None);
    }
}
