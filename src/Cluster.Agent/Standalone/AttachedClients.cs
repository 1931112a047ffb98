using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using System.Threading.Channels;
using Cluster.Agent.Runtime;

namespace Cluster.Agent.Standalone;

/// <summary>
/// The clients attached to a container's process. Each receives all output from the moment it attaches, and input from
/// any of them goes to the process. A slow client blocks the process, as a pipe does. Thread-safe.
/// </summary>
internal sealed class AttachedClients : IExecClient
{
    /// <summary>The number of chunks buffered for each client, and for the process.</summary>
    private const int Waiting = 16;

    private readonly Channel<ExecInput> _typed = Channel.CreateBounded<ExecInput>(Waiting);
    private ImmutableList<Channel<Printed>> _screens = [], _ofOneRun = [];

    /// <summary>Nothing is missed from now on.</summary>
    /// <param name="isOneRun">The attachment ends with <see cref="EndRun"/>.</param>
    public Attachment Attach(bool isOneRun = false)
    {
        Channel<Printed> screen = Channel.CreateBounded<Printed>(Waiting);
        ImmutableInterlocked.Update(ref _screens, static (all, one) => all.Add(one), screen);
        if (isOneRun) ImmutableInterlocked.Update(ref _ofOneRun, static (all, one) => all.Add(one), screen);
        return new Attachment(this, screen);
    }

    /// <summary>Waits for the process to accept the input. Does nothing after the input was closed.</summary>
    public async Task TypeAsync(ExecInput input, CancellationToken ct)
    {
        while (await _typed.Writer.WaitToWriteAsync(ct))
            if (_typed.Writer.TryWrite(input)) return;
    }

    public void EndInput() => _typed.Writer.TryComplete();

    public async IAsyncEnumerable<ExecInput> ReadAsync([EnumeratorCancellation] CancellationToken ct)
    {
        await foreach (ExecInput input in _typed.Reader.ReadAllAsync(ct)) yield return input;
        yield return new ExecInput.End();
    }

    public async Task WriteAsync(ContainerStream stream, ReadOnlyMemory<byte> data, CancellationToken ct)
    {
        Printed printed = new(stream, data.ToArray()); // whoever calls uses the memory again
        foreach (Channel<Printed> screen in Volatile.Read(ref _screens))
        {
            try
            {
                await screen.Writer.WriteAsync(printed, ct);
            }
            catch (ChannelClosedException)
            {
                // The client has detached.
            }
        }
    }

    /// <summary>Ends the output. Clients reach the end after reading the buffered chunks.</summary>
    public void End()
    {
        foreach (Channel<Printed> screen in Volatile.Read(ref _screens)) screen.Writer.TryComplete();
    }

    /// <summary>A run has ended, and another may follow.</summary>
    public void EndRun()
    {
        foreach (Channel<Printed> screen in Volatile.Read(ref _ofOneRun)) screen.Writer.TryComplete();
    }

    /// <summary>A chunk of the process's output.</summary>
    public readonly record struct Printed(ContainerStream Stream, ReadOnlyMemory<byte> Data);

    public sealed class Attachment(AttachedClients people, Channel<Printed> screen) : IDisposable
    {
        /// <summary>Returns the output until the process has exited.</summary>
        public IAsyncEnumerable<Printed> ReadAsync(CancellationToken ct) => screen.Reader.ReadAllAsync(ct);

        public void Dispose()
        {
            ImmutableInterlocked.Update(ref people._screens, static (all, one) => all.Remove(one), screen);
            ImmutableInterlocked.Update(ref people._ofOneRun, static (all, one) => all.Remove(one), screen);
            screen.Writer.TryComplete();
        }
    }
}
