using Cluster.Model.Specs;

namespace Cluster.Cli.Services.Flags;

/// <summary>The flags for the container's command, its user, and how it is stopped.</summary>
internal sealed class ProcessFlags : SpecFlags
{
    private readonly Func<string, string?> _environment;
    private readonly ListFlag _env;
    private readonly Option<string[]>? _envFile;
    private readonly Option<string> _entrypoint;
    private readonly Option<string>? _args;
    private readonly Option<string> _user;
    private readonly ListFlag _groups;
    private readonly Option<string> _workdir;
    private readonly Option<bool> _tty;
    private readonly Option<bool> _init;
    private readonly Option<string> _stopSignal;
    private readonly Option<string> _stopGrace;
    private readonly Option<string> _drain;
    private readonly ListFlag _labels;

    public ProcessFlags(bool isUpdate, Func<string, string?> environment)
        : base(isUpdate)
    {
        _environment = environment;
        _env = List("--env", "Environment variable, NAME=value, or NAME for this shell's value", "environment variable", "its name", "-e");
        if (!isUpdate) _envFile = Texts("--env-file", "Read environment variables from a file, one per line");
        _entrypoint = Text("--entrypoint", "Override the image's entrypoint");
        if (isUpdate) _args = Text("--args", "Override the image's command, given as one string");
        _user = Text("--user", "User, as user[:group] with names or ids", "-u");
        _groups = List("--group", "Additional group for the container's user", "group", "its name or number");
        _workdir = Text("--workdir", "Working directory", "-w");
        _tty = Switch("--tty", "Allocate a pseudo-TTY", "-t");
        _init = Switch("--init", "Run an init in the container that forwards signals and reaps processes");
        _stopSignal = Text("--stop-signal", "Signal to stop the container (default: from the image, or SIGTERM)");
        _stopGrace = Text("--stop-grace-period", "Time between the stop signal and SIGKILL, also for running tasks (default: 10s)");
        _drain = Text(
            "--drain",
            "Time to drain a task's open connections before it is stopped; 0s disables draining (default: 2s, requests up to 2m)");
        _labels = List("--container-label", "Container label, key=value", "container label", "its key");
    }

    public override ServiceSpec Apply(ServiceSpec spec, ParseResult flags)
    {
        ContainerSpec container = WithProgram(spec.Container, flags);
        return spec with
        {
            Container = container with
            {
                Env = _env.Apply(flags, container.Env, ReadEnvironment(flags), NameOf, static (variable, name) => NameOf(variable) == NameOf(name)),
                User = TextOr(flags, _user, container.User),
                Groups = _groups.Apply(flags, container.Groups),
                WorkingDirectory = TextOr(flags, _workdir, container.WorkingDirectory),
                Tty = IsGiven(flags, _tty) ? flags.GetValue(_tty) : container.Tty,
                Init = IsGiven(flags, _init) ? flags.GetValue(_init) : container.Init,
                StopSignal = TextOr(flags, _stopSignal, container.StopSignal),
                StopGracePeriod = ValueOr(flags, _stopGrace, container.StopGracePeriod, text => GoDuration.Parse(text).OrFail()),
                DrainPeriod = ValueOr(flags, _drain, container.DrainPeriod, text => GoDuration.Parse(text).OrFail()),
                Labels = _labels.Apply(flags, container.Labels),
            },
        };
    }

    public override IEnumerable<string> NotesOn(ServiceSpec spec, ParseResult flags)
    {
        if (flags.GetValue(_entrypoint) is { } text)
        {
            // As in Swarm, an empty entrypoint only removes the service's own.
            return Words(text).IsEmpty
                ? ["with --entrypoint '', the image's entrypoint runs; to run without it, give the program as --entrypoint"]
                : [];
        }

        // Older versions stored the command of a service without an entrypoint as its entrypoint.
        bool mayBeCommand = spec.Container is { IsEntrypointCleared: false, Command.IsEmpty: false, Args.IsEmpty: true };
        return mayBeCommand && !WithProgram(spec.Container, flags).Args.IsEmpty
            ? [$"--args adds to the service's entrypoint, '{string.Join(' ', spec.Container.Command)}'; --entrypoint replaces that"]
            : [];
    }

    private ContainerSpec WithProgram(ContainerSpec container, ParseResult flags)
    {
        bool hasArgs = _args is not null && IsGiven(flags, _args);
        if (!hasArgs && !IsGiven(flags, _entrypoint)) return container;
        return container.WithProgram(
            ValueOr(flags, _entrypoint, container.GivenEntrypoint(), Words),
            hasArgs ? ValueOr(flags, _args!, container.GivenArgs(), Words) : container.GivenArgs());
    }

    private static ValueList<string> Words(string text) => ShellWords.Split(text).OrFail();

    private static string NameOf(string variable) => variable.Split('=')[0];

    /// <param name="path">The value of <c>--env-file</c>.</param>
    public static IEnumerable<string> ReadEnvironment(string path) => ReadEntries("--env-file", path);

    public static IEnumerable<string> ReadEntries(string flag, string path) => File.Exists(path)
        ? EnvironmentSyntax.EntriesOfFile(TextFileDecoder.Lines(InputFile.ReadText(path)))
        : throw new CliException($"no such file '{path}' ({flag})");

    private ValueList<string> ReadEnvironment(ParseResult flags)
    {
        string[] files = _envFile is null ? [] : flags.GetValue(_envFile) ?? [];
        return EnvironmentSyntax.Parse([.. files.SelectMany(ReadEnvironment), .. _env.Added(flags)], _environment).OrFail();
    }
}
