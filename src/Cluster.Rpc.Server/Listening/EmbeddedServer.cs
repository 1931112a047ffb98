using System.Buffers;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cluster.Rpc.Server.Listening;

/// <summary>
/// A web server embedded in a program. Several can run in one process: none handles signals, reads configuration, or
/// logs unless told to.
/// </summary>
public static class EmbeddedServer
{
    /// <param name="stopGrace">How long requests may continue after the server is told to stop.</param>
    /// <param name="loggers">Null disables logging.</param>
    /// <param name="blockBytes">The size of the buffers. Over TLS, each is encrypted and sent by itself.</param>
    public static WebApplicationBuilder CreateBuilder(TimeSpan stopGrace, ILoggerFactory? loggers = null, int blockBytes = 4096)
    {
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.Services.AddSingleton(loggers ?? NullLoggerFactory.Instance);
        builder.Services.AddSingleton<IHostLifetime, EmbeddedLifetime>();
        builder.Services.Configure<HostOptions>(host => host.ShutdownTimeout = stopGrace);
        builder.WebHost.UseKestrelCore().UseKestrelHttpsConfiguration();
        builder.Services.AddSingleton<IMemoryPoolFactory<byte>>(new SharedBuffers(blockBytes));
        return builder;
    }

    /// <summary>The builder for the dashboard and Docker's API, whose streams may be silent for long.</summary>
    public static WebApplicationBuilder CreateBuilderForClients()
    {
        WebApplicationBuilder builder = CreateBuilder(stopGrace: TimeSpan.FromSeconds(1));
        builder.WebHost.ConfigureKestrel(static kestrel =>
        {
            kestrel.AddServerHeader = false;
            kestrel.Limits.MinResponseDataRate = null;
        });
        return builder;
    }

    /// <summary>Keeps a started server running until the token is cancelled.</summary>
    public static async Task ServeAsync(this WebApplication server, CancellationToken ct)
    {
        TaskCompletionSource cancelled = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await using (ct.Register(cancelled.SetResult)) await cancelled.Task;
        await server.StopAsync(CancellationToken.None);
    }

    /// <summary>
    /// The pool of the process, which lets go of the megabytes of an upload after a minute, whereas Kestrel's keeps them for long.
    /// Kestrel counts on its own pool's blocks: it asks for no bytes where any number will do.
    /// </summary>
    private sealed class SharedBuffers(int blockBytes) : MemoryPool<byte>, IMemoryPoolFactory<byte>
    {
        public override int MaxBufferSize => Shared.MaxBufferSize;

        public MemoryPool<byte> Create(MemoryPoolOptions? options = null) => this;

        public override IMemoryOwner<byte> Rent(int minBufferSize = -1) => Shared.Rent(Math.Max(minBufferSize, blockBytes));

        protected override void Dispose(bool disposing)
        {
        }
    }
}

/// <summary>
/// A host lifetime that ignores signals. The default one handles the process's signals, which one of several servers in
/// a process must not do.
/// </summary>
public sealed class EmbeddedLifetime : IHostLifetime
{
    public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
