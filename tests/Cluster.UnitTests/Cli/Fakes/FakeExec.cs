using System.Text;
using Cluster.Api.V1;
using Cluster.Client.CommandLine;
using Google.Protobuf;
using Grpc.Core;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Cli.Fakes;

/// <summary>A command that prints what is typed in capitals, says where it runs, and ends with an exit code; or that cannot be run.</summary>
internal sealed class FakeExec : Exec.ExecBase
{
    public ExecStart? Asked { get; private set; }

    public int ExitCode { get; set; }

    public string Error { get; set; } = "";

    public string Output { get; set; } = "";

    public override async Task Run(
        IAsyncStreamReader<ExecInput> requestStream, IServerStreamWriter<ExecOutput> responseStream, ServerCallContext context)
    {
        await requestStream.MoveNext(context.CancellationToken);
        Asked = requestStream.Current.Start;
        await responseStream.WriteAsync(new ExecOutput { Stderr = ByteString.CopyFromUtf8($"in {Asked.TaskId}\n") }, context.CancellationToken);
        if (Output.Length > 0)
            await responseStream.WriteAsync(new ExecOutput { Stdout = ByteString.CopyFromUtf8(Output) }, context.CancellationToken);
        while (Asked.Interactive && await requestStream.MoveNext(context.CancellationToken) && !requestStream.Current.End)
        {
            ByteString answer = ByteString.CopyFromUtf8(requestStream.Current.Data.ToStringUtf8().ToUpperInvariant());
            await responseStream.WriteAsync(new ExecOutput { Stdout = answer }, context.CancellationToken);
        }

        await responseStream.WriteAsync(
            Error.Length > 0 ? new ExecOutput { Error = Error } : new ExecOutput { ExitCode = ExitCode }, context.CancellationToken);
    }
}

internal sealed class FakeTerminal(string typed) : ITerminal
{
    public (int Columns, int Rows) Size => (132, 43);

    public Stream Input { get; } = new MemoryStream(Encoding.UTF8.GetBytes(typed.Length > 0 ? typed : "typed"));

    public void Dispose()
    {
    }
}

/// <summary>Bytes that a test reads as text.</summary>
internal sealed class TextFileDecoder(TextWriter writer) : MemoryStream
{
    public override void Write(byte[] buffer, int offset, int count) => writer.Write(Encoding.UTF8.GetString(buffer, offset, count));

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        writer.Write(Encoding.UTF8.GetString(buffer.Span));
        return ValueTask.CompletedTask;
    }
}
