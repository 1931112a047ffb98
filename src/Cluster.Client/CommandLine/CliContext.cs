using System.Buffers.Binary;
using System.Security.Cryptography;
using Cluster.Model.Ids;
using Cluster.Model.Validation;

namespace Cluster.Client.CommandLine;

/// <summary>A command's access to the outside world. Tests supply their own.</summary>
internal sealed record CliContext
{
    public const string SocketVariable = "CLUSTER_SOCKET";
    public const string DefaultSocket = "/run/cluster/clusterd.sock";

    /// <summary>The same on every system: the carriage return of Windows would be escaped as a control character.</summary>
    public const string LineEnd = "\n";

    private const int DefaultWidth = 80, DefaultHeight = 25;

    /// <summary>The writer for results. It escapes terminal control characters.</summary>
    public TextWriter Output { get; private init; } = TextWriter.Null;

    /// <summary>The writer for progress and errors. It escapes terminal control characters.</summary>
    public TextWriter Error { get; private init; } = TextWriter.Null;

    /// <summary>The writer for container output, byte for byte.</summary>
    public required TextWriter RawOutput
    {
        get;
        init => (field, Output) = (value, new VisibleWriter(value) { NewLine = LineEnd });
    }

    /// <summary>The writer for container output and cursor movement.</summary>
    public required TextWriter RawError
    {
        get;
        init => (field, Error) = (value, new VisibleWriter(value) { NewLine = LineEnd });
    }

    /// <summary>Whether <see cref="RawError"/>, where progress goes, can move its cursor.</summary>
    public bool IsTerminal { get; init; }

    /// <summary>The terminal's current width in columns.</summary>
    public Func<int> Width { get; init; } = static () => DefaultWidth;

    /// <summary>The terminal's current height in lines.</summary>
    public Func<int> Height { get; init; } = static () => DefaultHeight;

    /// <summary>Returns a token that is cancelled when the reader of standard output has gone.</summary>
    public Func<CancellationToken> WhenUnread { get; init; } = static () => CancellationToken.None;

    /// <summary>Prompts for a secret, or reads a line from standard input. Returns null if there is none.</summary>
    public Func<string, string?> ReadSecret { get; init; } = _ => null;

    /// <summary>Whether standard input is a terminal.</summary>
    public bool IsInputTerminal { get; init; }

    /// <summary>Whether standard output is a terminal.</summary>
    public bool IsOutputTerminal { get; init; }

    /// <summary>Standard input, for files that are given as <c>-</c>.</summary>
    public Func<Stream> OpenInput { get; init; } = static () => Stream.Null;

    /// <summary>
    /// Gives byte-level access to the destination of <see cref="RawOutput"/> and <see cref="RawError"/>.
    /// </summary>
    public Func<Stream> OpenOutput { get; init; } = static () => Stream.Null;

    /// <inheritdoc cref="OpenOutput"/>
    public Func<Stream> OpenError { get; init; } = static () => Stream.Null;

    /// <summary>
    /// Hands the terminal to a remote program until the result is disposed, and reports size changes.
    /// </summary>
    public Func<Action, ITerminal> TakeTerminal { get; init; } = static _ => throw new CliException("there is no terminal");

    public TimeProvider Time { get; init; } = TimeProvider.System;

    public IIdSource Ids { get; init; } = new RandomIds();

    public Func<string, string?> Environment { get; init; } = _ => null;

    /// <summary>Whether the daemon is installed. If not, this machine has only the CLI and is not a node.</summary>
    public Func<bool> IsDaemonInstalled { get; init; } = static () => true;

    /// <summary>Returns a context that prints everything to standard error, which leaves standard output to a report.</summary>
    public CliContext WithOutputOnError() => this with { RawOutput = RawError, OpenOutput = OpenError };

    /// <summary>
    /// Truncates a progress line so that it does not wrap on a terminal, because cursor movement counts lines.
    /// </summary>
    public string Fit(string line) => IsTerminal ? TextRules.Truncate(Visible.Value(line), Math.Max(1, Width() - 1)) : Visible.Value(line);

    private sealed class RandomIds : IIdSource
    {
        public UInt128 Next()
        {
            Span<byte> bytes = stackalloc byte[16];
            RandomNumberGenerator.Fill(bytes);
            return BinaryPrimitives.ReadUInt128BigEndian(bytes) | UInt128.One;
        }
    }
}
