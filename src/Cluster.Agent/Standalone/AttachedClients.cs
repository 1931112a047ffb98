using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using System.Threading.Channels;
using Cluster.Agent.Runtime;

namespace Cluster.Agent.Local;

/// <summary>
/// People who are attached to a process of a container: each gets all that it prints from then on, and what any of them types goes to it. Who is slow
/// holds it up, as a pipe does. Any thread.
/// </summary>
internal sealed class AttachedPeople : IExecClient
{
    /// <summary>Pieces that wait for one of them, or for the process.</summary>
    private const int Waiting = 16;

    private readonly Channel<ExecInput> _typed = Channel.CreateBounded<ExecInput>(Waiting);
    private ImmutableList<Channel<Printed>> _screens = [];

    /// <summary>Nothing is missed from now on.</summary>
    public Attachment Attach()
    {
        Channel<Printed> screen = Channel.CreateBounded<Printed>(Waiting);
        ImmutableInterlocked.Update(ref _screens, static (all, one) => all.Add(one), screen);
        return new Attachment(this, screen);
    }

    /// <summary>Waits for the process to take it. After the end of the input: nothing.</summary>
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
                // They have gone.
            }
        }
    }

    /// <summary>Nothing more is printed: who takes what is on its way comes to the end.</summary>
    public void End()
    {
        foreach (Channel<Printed> screen in Volatile.Read(ref _screens)) screen.Writer.TryComplete();
    }

    /// <summary>A piece of what the process printed.</summary>
    public readonly record struct Printed(ContainerStream Stream, ReadOnlyMemory<byte> Data);

    public sealed class Attachment(AttachedPeople people, Channel<Printed> screen) : IDisposable
    {
        /// <summary>Until the process has ended.</summary>
        public IAsyncEnumerable<Printed> ReadAsync(CancellationToken ct) => screen.Reader.ReadAllAsync(ct);

        public void Dispose()
        {
            ImmutableInterlocked.Update(ref people._screens, static (all, one) => all.Remove(one), screen);
            screen.Writer.TryComplete();
        }
    }
}
