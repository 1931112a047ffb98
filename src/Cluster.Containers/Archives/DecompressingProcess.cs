using System.Diagnostics;
using Cluster.Agent.Hosting;
using Cluster.Containers.Images;

namespace Cluster.Containers.Archives;

/// <summary>
/// A stream that a program such as <c>xz</c> decompresses: the framework knows only gzip. Damaged input and a missing
/// program are an <see cref="InvalidDataException"/>. Disposing ends the program, and leaves the input open.
/// </summary>
internal sealed class DecompressingProcess : ForwardStream
{
    private readonly string _program;
    private readonly Process _process;
    private readonly CancellationTokenSource _ending = new();
    private readonly Task _feeding;
    private readonly Task<string> _errors;
    private bool _isDisposed;

    /// <param name="program">Its name, which is also that of the format.</param>
    /// <param name="package">The Debian package that has it.</param>
    /// <param name="arguments">Make it decompress standard input to standard output.</param>
    /// <param name="input">The compressed bytes.</param>
    public DecompressingProcess(string program, string package, string[] arguments, Stream input)
    {
        _program = program;
        try
        {
            _process = Tool.Start(program, package, arguments);
        }
        catch (MissingProgramException e)
        {
            throw new InvalidDataException(
                $"it is compressed with {program}, which this node lacks: "
                    + $"install the package {package}, or decompress it first", e);
        }

        _errors = _process.StandardError.ReadToEndAsync(CancellationToken.None);
        _feeding = FeedAsync(input, _process.StandardInput.BaseStream, _ending.Token);
    }

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        int count = await _process.StandardOutput.BaseStream.ReadAsync(buffer, cancellationToken);
        if (count > 0 || buffer.IsEmpty) return count;
        await _process.WaitForExitAsync(cancellationToken);
        if (_process.ExitCode == 0) return 0;
        if (_feeding.IsFaulted) await _feeding; // the input has failed, not its content
        string reason = (await _errors).Trim().Split('\n')[0];
        throw new InvalidDataException($"it is compressed with {_program}, and damaged or truncated ({reason})");
    }

    public override async ValueTask DisposeAsync()
    {
        if (!_isDisposed)
        {
            _isDisposed = true;
            _process.Kill();
            await _ending.CancelAsync();
            await Task.WhenAny(Task.WhenAll(_feeding, _errors)); // their failures no longer matter
            _process.StandardOutput.Dispose();
            _process.StandardError.Dispose();
            _process.Dispose();
            _ending.Dispose();
        }

        await base.DisposeAsync();
    }

    private static async Task FeedAsync(Stream input, Stream program, CancellationToken ct)
    {
        await using (program)
        {
            byte[] buffer = new byte[64 << 10];
            while (await input.ReadAsync(buffer, ct) is > 0 and var count)
            {
                try
                {
                    await program.WriteAsync(buffer.AsMemory(0, count), ct);
                }
                catch (IOException)
                {
                    return; // the program has ended, and its exit code says why
                }
            }
        }
    }
}
