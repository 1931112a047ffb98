namespace Cluster.Agent.Runtime;

/// <summary>
/// A command to execute in a running container. Empty fields default to those of the container's first process.
/// </summary>
public sealed record ExecPlan(ValueList<string> Command)
{
    /// <summary>NAME=VALUE entries, added to those of the first process.</summary>
    public ValueList<string> Env { get; init; } = [];

    /// <summary>The container's first process gets this signal in place of a command; empty: none.</summary>
    public string Signal { get; init; } = "";

    /// <summary>The processes of the container are printed. The command has the arguments of ps, if any.</summary>
    public bool ListsProcesses { get; init; }

    /// <summary>In place of a command, the client starts a one-off task and gets the streams of its first process.</summary>
    public bool Attaches { get; init; }

    public string User { get; init; } = "";

    public string WorkingDirectory { get; init; } = "";

    /// <summary>The client may send input.</summary>
    public bool IsInteractive { get; init; }

    /// <summary>Null if the command has no terminal.</summary>
    public TerminalSize? Terminal { get; init; }
}

public readonly record struct TerminalSize(int Columns, int Rows);

/// <summary>Input from the client to a running command.</summary>
public abstract record ExecInput
{
    public sealed record Typed(ReadOnlyMemory<byte> Data) : ExecInput;

    /// <summary>The end of standard input.</summary>
    public sealed record End : ExecInput;

    public sealed record Resized(TerminalSize Size) : ExecInput;
}

/// <summary>The client of an exec: it supplies the input and receives the output.</summary>
public interface IExecClient
{
    /// <summary>May be enumerated only once.</summary>
    IAsyncEnumerable<ExecInput> ReadAsync(CancellationToken ct);

    /// <summary>Thread-safe.</summary>
    Task WriteAsync(ContainerStream stream, ReadOnlyMemory<byte> data, CancellationToken ct);
}
