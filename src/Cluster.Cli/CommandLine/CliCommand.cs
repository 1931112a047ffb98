using Grpc.Core;

namespace Cluster.Cli.CommandLine;

/// <summary>
/// The base class of commands. A subclass declares its flags as properties and does its work in <see cref="RunAsync"/>.
/// Every failure becomes one line on stderr and exit code 1.
/// </summary>
internal abstract class CliCommand : Command
{
    /// <summary>The exit code that shells report after Ctrl-C.</summary>
    private const int Interrupted = 130;

    private DaemonConnection? _daemon;
    private Option<string>? _reportFormat;
    private Func<JsonObject>? _describeResult;

    protected CliCommand(CliContext context, string name, string description, params string[] aliases) : base(name, description)
    {
        Context = context;
        Report = new(context.Output, format: null);
        foreach (string alias in aliases) Aliases.Add(alias);
        SetAction(InvokeAsync);
    }

    /// <summary>The exit code if the command fails.</summary>
    public virtual int FailureCode => 1;

    /// <summary>Whether the command stops jobs or deletes credentials after Ctrl-C, which takes a busy machine seconds.</summary>
    public bool CleansUp { get; protected init; }

    /// <summary>While <see cref="Report"/> has standard output, all that is printed here goes to standard error.</summary>
    protected CliContext Context { get; private set; }

    protected ReportWriter Report { get; private set; }

    /// <summary>Set to 1 if one of several operations failed.</summary>
    protected int ExitCode { get; set; }

    protected TextWriter Output => Context.Output;

    protected abstract Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct);

    protected Option<string> Text(string name, string description, params string[] aliases) =>
        Added(new Option<string>(name, aliases) { Description = description });

    protected Option<string[]> Texts(string name, string description, params string[] aliases) =>
        Added(new Option<string[]>(name, aliases) { Description = description, Arity = ArgumentArity.OneOrMore });

    protected Option<bool> Switch(string name, string description, params string[] aliases) =>
        Added(new Option<bool>(name, aliases) { Description = description });

    protected Argument<string> One(string name, string description) => Added(new Argument<string>(name) { Description = description });

    protected Argument<string[]> OneOrMore(string name, string description) =>
        Added(new Argument<string[]>(name) { Description = description, Arity = ArgumentArity.OneOrMore });

    protected Argument<T> Added<T>(Argument<T> argument)
    {
        argument.HelpName = argument.Name; // without it the help prints what can stand there as its name
        Add(argument);
        return argument;
    }

    protected Option<T> Added<T>(Option<T> option)
    {
        Add(option);
        return option;
    }

    /// <summary>Declares <c>--format</c> for a command that prints through <see cref="Report"/>.</summary>
    /// <param name="example">A template.</param>
    protected void FormatsReport(string example, params string[] aliases) =>
        _reportFormat = Text("--format", $"json, or a TEMPLATE such as '{example}'", aliases);

    /// <summary>Declares <c>--format</c> for a command that changes something. Its result is printed when it ends.</summary>
    /// <param name="describe">Returns the result so far, always with the same keys.</param>
    protected void FormatsResult(string example, Func<JsonObject> describe)
    {
        FormatsReport(example);
        _describeResult = describe;
    }

    /// <summary>Declares flags of the equivalent Swarm command that this version rejects.</summary>
    protected void NotBuilt(params string[] flags)
    {
        foreach (string flag in flags) Add(UnsupportedFlag.Create(flag));
    }

    /// <summary>Like <see cref="NotBuilt"/>, with a reason.</summary>
    protected void NotBuiltSince(string reason, params string[] flags)
    {
        foreach (string flag in flags) Add(UnsupportedFlag.Create(flag, reason));
    }

    /// <summary>Declares Swarm flags that are unnecessary here.</summary>
    protected void NotNeededSince(string reason, params string[] flags)
    {
        foreach (string flag in flags) Add(UnsupportedFlag.Needless<bool>(flag, reason));
    }

    /// <summary>The same for flags that take a value.</summary>
    protected void ValueNotNeededSince(string reason, params string[] flags)
    {
        foreach (string flag in flags) Add(UnsupportedFlag.Needless<string>(flag, reason));
    }

    /// <summary>Rejects Docker's flag for passing registry credentials to nodes with each command.</summary>
    protected void NoteRegistryAuth() => NotNeededSince("'cluster registry login' logs in all nodes at once", "--with-registry-auth");

    /// <summary>
    /// Prints until the output is complete or its reader has gone, so that <c>logs -f web | grep -m 1 ready</c> exits
    /// at the first match.
    /// </summary>
    /// <param name="printAsync">Prints until its token is cancelled.</param>
    /// <param name="isEndless">Whether Ctrl-C is the normal way to end.</param>
    /// <param name="ct">Cancelled by Ctrl-C.</param>
    protected async Task PrintAsync(Func<CancellationToken, Task> printAsync, bool isEndless, CancellationToken ct)
    {
        CancellationToken unread = Context.WhenUnread();
        using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(ct, unread);
        try
        {
            await printAsync(ending.Token);
        }
        catch (Exception e) when ((unread.IsCancellationRequested || (isEndless && ct.IsCancellationRequested))
            && e is RpcException or OperationCanceledException)
        {
            // The reader has seen enough.
        }
    }

    /// <summary>
    /// Runs the work for each name, even if some fail. Each failure prints a line on stderr and sets the exit code to
    /// 1.
    /// </summary>
    protected async Task ForEachAsync(IEnumerable<string> names, Func<string, Task> work, CancellationToken ct)
    {
        foreach (string name in names)
        {
            try
            {
                await work(name);
            }
            catch (Exception e) when (!ct.IsCancellationRequested && ErrorText.Describe(e) is { } error)
            {
                ExitCode = Fail(await NotAContainerHint.ExplainAsync(_daemon, Name, error, ct), FailureCode);
            }
        }
    }

    private async Task<int> InvokeAsync(ParseResult flags, CancellationToken ct)
    {
        try
        {
            foreach (string note in UnsupportedFlag.NotesOf(flags)) await Context.Error.WriteLineAsync(note);
            if (_reportFormat is not null) Report = new(Output, flags.GetValue(_reportFormat));
            if (Report.IsRequested) Context = Context.WithOutputOnError();
            await (_describeResult is null ? ConnectAndRunAsync() : Report.WriteResultAsync(ConnectAndRunAsync, _describeResult, IsDryRun(flags)));
            await Report.FlushAsync();
            return ExitCode;
        }
        catch (Exception e) when (ErrorText.Describe(e) is { } error)
        {
            await Report.FlushAsync();
            int exitCode = Fail(await NotAContainerHint.ExplainAsync(_daemon, Name, error, ct), (e as CliException)?.ExitCode ?? FailureCode);
            return ct.IsCancellationRequested ? Interrupted : exitCode;
        }
        finally
        {
            _daemon?.Dispose();
        }

        Task ConnectAndRunAsync()
        {
            _daemon = ConnectionChoice.Open(flags, Context);
            return RunAsync(flags, _daemon, ct);
        }
    }

    private bool IsDryRun(ParseResult flags) => Options.OfType<Option<bool>>().Any(flag => flag.Name == "--dry-run" && flags.GetValue(flag));

    private int Fail(string message, int exitCode)
    {
        Output.Flush();
        Context.Error.WriteLine($"cluster: {message.ReplaceLineEndings(" ")}");
        return exitCode;
    }
}

/// <summary>Flags of Docker that do nothing here. A missing one is refused by name, and a needless one gets a note.</summary>
internal static class UnsupportedFlag
{
    public const string Marker = "is not implemented", WindowsMarker = "is not supported";

    private const string NeedlessMarker = "is not needed";

    /// <param name="name">The flag's name, with its dashes.</param>
    /// <param name="reason">The reason and the alternative. May be empty.</param>
    public static Option Create(string name, string reason = "") => Refuse(name, reason.Length == 0 ? Marker : $"{Marker}: {reason}");

    public static Option OfWindows(string name, string reason) => Refuse(name, $"{WindowsMarker}: {reason}");

    /// <typeparam name="T">bool for a switch, string for a flag with a value.</typeparam>
    public static Option<T> Needless<T>(string name, string reason) =>
        new(name) { Hidden = true, Description = $"{NeedlessMarker}: {reason}" };

    /// <summary>A line for each needless flag that was given.</summary>
    public static IEnumerable<string> NotesOf(ParseResult flags) => flags.CommandResult.Command.Options
        .Where(option => option.Description?.StartsWith(NeedlessMarker, StringComparison.Ordinal) == true
            && flags.GetResult(option) is { Implicit: false })
        .Select(static option => $"note: {option.Name} {option.Description}");

    public static bool IsMeant(string error) =>
        error.Contains(Marker, StringComparison.Ordinal) || error.Contains(WindowsMarker, StringComparison.Ordinal);

    private static Option<string[]> Refuse(string name, string reason)
    {
        Option<string[]> option = new(name) { Hidden = true, Arity = ArgumentArity.ZeroOrMore };
        option.Validators.Add(result => result.AddError($"{name} {reason}"));
        return option;
    }
}
