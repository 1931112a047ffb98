using System.Globalization;
using System.Text.RegularExpressions;
using Cluster.Model.Parsing;

namespace Cluster.Build.Dockerfiles;

internal enum RunMountType { Bind, Cache, Tmpfs, Secret }

/// <summary>One <c>--mount</c> of RUN, with variables expanded and the defaults of the Dockerfile reference.</summary>
internal sealed partial record RunMount
{
    private static readonly Dictionary<string, string> Aliases = new(StringComparer.Ordinal)
    {
        ["dst"] = "target", ["destination"] = "target", ["src"] = "source", ["readonly"] = "ro", ["readwrite"] = "rw",
    };

    public RunMountType Type { get; private init; }

    /// <summary>The absolute path in the container; empty for a secret that is only a variable.</summary>
    public string Target { get; private init; } = "";

    /// <summary>The name of a cache or a secret.</summary>
    public string Id { get; private init; } = "";

    /// <summary>A stage, an image or a named context; empty: the build context.</summary>
    public string From { get; private init; } = "";

    /// <summary>The path in <see cref="From"/>, without the first slash.</summary>
    public string Source { get; private init; } = "";

    /// <summary>The variable that gets a secret; empty: none.</summary>
    public string Variable { get; private init; } = "";

    public bool IsReadOnly { get; private init; }

    /// <summary>The step fails if the secret was not given.</summary>
    public bool IsRequired { get; private init; }

    /// <summary>Only one step at a time uses the cache.</summary>
    public bool IsExclusive { get; private init; }

    public UnixFileMode Mode { get; private init; }

    public int Uid { get; private init; }

    public int Gid { get; private init; }

    /// <summary>The limit of a tmpfs; 0: the kernel's default.</summary>
    public long SizeBytes { get; private init; }

    public static IReadOnlyList<RunMount> AllOf(Instruction run, Words words, string workingDirectory) =>
        [.. run.All("mount").Select(text => Parse(new Options(run, words.Expand(text)), workingDirectory))];

    /// <summary>The values of <c>from</c> as they are written.</summary>
    public static IEnumerable<string> OriginsOf(Instruction run) => run.All("mount")
        .SelectMany(static text => text.Split(','))
        .Where(static option => option.StartsWith("from=", StringComparison.OrdinalIgnoreCase))
        .Select(static option => option["from=".Length..].Trim('"', '\''));

    private static RunMount Parse(Options options, string workingDirectory)
    {
        string type = options.Text("type", "bind").ToLowerInvariant(), target = options.Text("target");
        if (target.Length == 0 && type != "secret") target = ".";
        if (target.Length > 0) target = Path.TrimEndingDirectorySeparator(Path.GetFullPath(target, workingDirectory));
        bool isReadOnly = options.Switch("ro") ?? !options.Switch("rw") ?? type == "bind";
        RunMount mount = new() { Target = target, IsReadOnly = isReadOnly };
        mount = type switch
        {
            "bind" => WithOrigin(mount, options),
            "cache" => WithOwner(WithOrigin(mount, options), options, "755") with
            {
                Type = RunMountType.Cache,
                Id = options.Text("id", target),
                IsExclusive = options.Text("sharing", "shared") switch
                {
                    "shared" => false,
                    "locked" or "private" => true,
                    var other => throw options.Wrong($"sharing={other} is not one of shared, locked and private"),
                },
            },
            "tmpfs" => mount with
            {
                Type = RunMountType.Tmpfs,
                SizeBytes = ByteSize.Parse(options.Text("size", "0")) is { IsOk: true, Value: var size } ? size
                    : throw options.Wrong("write the size as 64m"),
            },
            "secret" => Secret(mount, options),
            "ssh" => throw options.Wrong("SSH agents are not forwarded: mount the key with type=secret and --secret"),
            _ => throw options.Wrong($"the type {type} is not one of bind, cache, secret and tmpfs"),
        };
        options.RefuseRest(type);
        return mount.Target != "/" ? mount : throw options.Wrong("the target cannot be /: set target, or a WORKDIR");
    }

    private static RunMount Secret(RunMount mount, Options options)
    {
        string id = options.Text("source", options.Text("id", Path.GetFileName(mount.Target)));
        string variable = options.Text("env");
        if (id.Length == 0) throw options.Wrong("a secret needs an id or a target");
        if (variable.Length > 0 && !VariableName().IsMatch(variable))
            throw options.Wrong($"env={variable} is not the name of a variable");
        bool hasDefaultTarget = mount.Target.Length == 0 && variable.Length == 0;
        return WithOwner(mount, options, "400") with
        {
            Type = RunMountType.Secret, Id = id, Variable = variable, IsReadOnly = true,
            IsRequired = options.Switch("required") ?? false,
            Target = hasDefaultTarget ? "/run/secrets/" + Path.GetFileName(id) : mount.Target,
        };
    }

    private static RunMount WithOrigin(RunMount mount, Options options) =>
        mount with { From = options.Text("from"), Source = Path.GetFullPath(options.Text("source"), "/").Trim('/') };

    private static RunMount WithOwner(RunMount mount, Options options, string defaultMode) => mount with
    {
        Uid = options.Number("uid"),
        Gid = options.Number("gid"),
        Mode =
            ModeChange.ParseOctal(options.Text("mode", defaultMode)) ?? throw options.Wrong("write the mode as 0755"),
    };

    [GeneratedRegex(@"^[A-Za-z_][A-Za-z0-9_]*\z")]
    private static partial Regex VariableName();

    /// <summary>The options of a mount. Reading one removes it, so that unknown ones remain.</summary>
    private sealed class Options
    {
        private readonly Dictionary<string, string?> _values = new(StringComparer.Ordinal);
        private readonly Instruction _run;
        private readonly string _text;

        public Options(Instruction run, string text)
        {
            (_run, _text) = (run, text);
            foreach (string option in text.Split(',', StringSplitOptions.RemoveEmptyEntries))
            {
                string[] pair = option.Split('=', 2);
                string name = pair[0].ToLowerInvariant();
                _values[Aliases.GetValueOrDefault(name, name)] = pair.Length > 1 ? pair[1] : null;
            }
        }

        public string Text(string name, string otherwise = "") => !_values.Remove(name, out string? value) ? otherwise
            : value is null ? throw Wrong($"{name} needs a value")
            : value.Length > 0 ? value : otherwise;

        public bool? Switch(string name) => !_values.Remove(name, out string? value) ? null
            : Instruction.ParseSwitch(value ?? "true") ?? throw Wrong($"{name} must be true or false");

        public int Number(string name) =>
            int.TryParse(Text(name, "0"), NumberStyles.None, CultureInfo.InvariantCulture, out int number) ? number
                : throw Wrong($"{name} must be a number");

        public void RefuseRest(string type)
        {
            if (_values.Count > 0) throw Wrong($"type={type} has no option {_values.Keys.First()}");
        }

        public RuntimeException Wrong(string reason) => _run.Wrong($"--mount={_text}: {reason}");
    }
}
