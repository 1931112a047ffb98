using System.IO.Pipes;
using Cluster.Containers.Files;
using Grpc.Core;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Containers.Runtime;

/// <summary>
/// The named pipes for a process's input and output, between this process and the shim. Until the shim has opened its
/// ends, a second writer keeps the readers here from seeing end of file. Existing pipes are reopened.
/// </summary>
internal sealed class ProcessPipes : IDisposable
{
    private const string InputPipe = ".in", ErrorPipe = ".err";

    private readonly List<string> _paths = [];
    private readonly List<SafePipeHandle> _holders = [];

    /// <param name="prefix">The prefix of the pipes' paths.</param>
    /// <param name="hasInput">The client may send input.</param>
    /// <param name="hasErrors">Standard error has its own pipe.</param>
    public ProcessPipes(string prefix, bool hasInput, bool hasErrors)
    {
        try
        {
            (StdoutPath, Stdout) = MakeOutput(prefix + EtcFiles.OutputPipe);
            if (hasErrors) (StderrPath, Stderr) = MakeOutput(prefix + ErrorPipe);
            if (!hasInput) return;
            StdinPath = Make(prefix + InputPipe);
            Stdin = new AnonymousPipeClientStream(PipeDirection.Out, Interop.OpenPipeToHold(StdinPath));
        }
        catch
        {
            Dispose();
            Delete();
            throw;
        }
    }

    /// <summary>Empty if there is none.</summary>
    public string StdinPath { get; } = "";

    public string StdoutPath { get; }

    public string StderrPath { get; } = "";

    public Stream? Stdin { get; }

    public Stream Stdout { get; }

    public Stream? Stderr { get; }

    /// <summary>Reopens the pipes that an earlier daemon process created.</summary>
    public static ProcessPipes OpenAgain(string prefix) => new(prefix, File.Exists(prefix + InputPipe), File.Exists(prefix + ErrorPipe));

    /// <summary>
    /// Forwards a client's input to the process. Never throws: a process that accepts no input keeps running, and if
    /// the client disconnects, the caller terminates the process.
    /// </summary>
    public async Task TypeAsync(ExtraProcess process, IExecClient person, CancellationToken ct)
    {
        bool isTerminal = Stderr is null, isOpen = Stdin is not null;
        try
        {
            await foreach (ExecInput input in person.ReadAsync(ct))
            {
                if (input is ExecInput.Resized { Size: var size }) await process.ResizeAsync(size, ct);
                else if (input is ExecInput.Typed { Data: var data } && isOpen) await Stdin!.WriteAsync(data, ct);
                else if (input is ExecInput.End && isOpen && !isTerminal) // a terminal goes on, or is hung up
                {
                    isOpen = false;
                    await Stdin!.DisposeAsync();
                    await process.CloseInputAsync(ct);
                }
            }
        }
        catch (Exception e) when (e is IOException or RpcException or OperationCanceledException or InvalidOperationException)
        {
            // The client or the process is gone.
        }
    }

    /// <summary>
    /// Called once the shim has opened its ends. From now on the output streams end with the command.
    /// </summary>
    public void Connected()
    {
        foreach (SafePipeHandle holder in _holders) holder.Dispose();
        _holders.Clear();
    }

    /// <summary>
    /// Deletes the pipes. While they exist, they show that the command may still need to be terminated.
    /// </summary>
    public void Delete()
    {
        foreach (string path in _paths) File.Delete(path);
    }

    public void Dispose()
    {
        Connected();
        foreach (Stream? stream in new[] { Stdin, Stdout, Stderr }) stream?.Dispose();
    }

    private (string Path, Stream Stream) MakeOutput(string path)
    {
        Make(path);
        Stream reader = new AnonymousPipeClientStream(PipeDirection.In, Interop.OpenPipeToRead(path));
        _holders.Add(Interop.OpenPipeToWrite(path));
        return (path, reader);
    }

    private string Make(string path)
    {
        if (!File.Exists(path)) Interop.MakePipe(path);
        _paths.Add(path);
        return path;
    }
}
