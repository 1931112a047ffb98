using System.Globalization;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Cluster.Build.Dockerfiles;
using Cluster.Model.Parsing;

namespace Cluster.Build;

/// <summary>
/// An image's container configuration in Docker's format. Instructions modify it, and unknown fields are preserved.
/// Pure.
/// </summary>
internal sealed partial class ImageSettings(JsonObject settings)
{
    /// <summary>The instructions that change only the settings.</summary>
    public static readonly IReadOnlyList<string> Instructions =
        ["CMD", "ENTRYPOINT", "ENV", "EXPOSE", "HEALTHCHECK", "LABEL", "ONBUILD", "SHELL", "STOPSIGNAL", "USER", "VOLUME", "WORKDIR"];

    /// <summary>The index of each variable in the list <c>Env</c>. Of two with one name, the later one counts.</summary>
    private readonly Dictionary<string, int> _variableIndexes = IndexVariables(settings);

    private bool _hasCommand;

    public string WorkingDirectory => (string?)settings["WorkingDir"] is { Length: > 0 } path ? path : "/";

    public string UserName => (string?)settings["User"] ?? "";

    public IReadOnlyList<string> ShellProgram => ListOf("Shell") is { Count: > 0 } shell ? shell : ["/bin/sh", "-c"];

    public string? VariableOf(string name) =>
        _variableIndexes.TryGetValue(name, out int index) ? ((string)settings["Env"]![index]!)[(name.Length + 1)..] : null;

    /// <summary>
    /// Returns and removes the ONBUILD triggers, so that they run only in builds based directly on this image.
    /// </summary>
    public IReadOnlyList<string> TakeTriggers()
    {
        IReadOnlyList<string> triggers = ListOf("OnBuild");
        settings.Remove("OnBuild");
        return triggers;
    }

    public void Apply(Instruction instruction, Words words)
    {
        switch (instruction.Keyword)
        {
            case "CMD":
                settings["Cmd"] = CommandOf(instruction, words.Budget);
                _hasCommand = true;
                break;
            case "ENTRYPOINT":
                settings["Entrypoint"] = CommandOf(instruction, words.Budget);
                if (!_hasCommand) settings.Remove("Cmd"); // that of the image below was for another program
                break;
            case "ENV":
                foreach ((string name, string value) in words.Pairs(instruction)) SetVariable(name, value);
                break;
            case "LABEL":
                foreach ((string name, string value) in words.Pairs(instruction)) SetLabel(name, value);
                break;
            case "EXPOSE":
                foreach (string port in words.Split(words.Expand(instruction.Text)).SelectMany(text => PortsOf(text, instruction)))
                {
                    words.Budget.SpendText($"EXPOSE {port}\n".Length);
                    MapOf("ExposedPorts")[port] = new JsonObject();
                }

                break;
            case "VOLUME":
                foreach (string path in (instruction.List ?? words.Split(instruction.Text)).Select(words.Expand))
                    MapOf("Volumes")[path.Length > 0 ? path : throw instruction.Wrong("VOLUME can not be an empty string")] = new JsonObject();
                break;
            case "USER":
                settings["User"] = words.Expand(instruction.Text);
                break;
            case "WORKDIR":
                words.Budget.SpendText(WorkingDirectory.Length);
                settings["WorkingDir"] = Path.GetFullPath(words.Expand(instruction.Text), WorkingDirectory);
                break;
            case "STOPSIGNAL":
                string signal = words.Expand(instruction.Text);
                settings["StopSignal"] = SignalName.NumberOf(signal) is not null ? signal : throw instruction.Wrong($"Invalid signal: {signal}");
                break;
            case "SHELL":
                settings["Shell"] = Json(instruction.List is { Count: > 0 } shell ? shell
                    : throw instruction.Wrong("SHELL requires the arguments to be in JSON form: SHELL [\"/bin/bash\", \"-c\"]"));
                break;
            case "HEALTHCHECK":
                settings["Healthcheck"] = HealthOf(instruction);
                break;
            case "ONBUILD":
                settings["OnBuild"] = Json([.. ListOf("OnBuild"), instruction.TextWithDocuments]);
                break;
            default:
                throw instruction.Wrong($"{instruction.Keyword} is not an image setting: you can use {string.Join(", ", Instructions)}");
        }
    }

    public void SetVariable(string name, string value)
    {
        JsonNode line = JsonValue.Create($"{name}={value}");
        JsonArray lines = (settings["Env"] ??= new JsonArray()).AsArray();
        if (_variableIndexes.TryAdd(name, lines.Count)) lines.Add(line);
        else lines[_variableIndexes[name]] = line;
    }

    public void SetLabel(string name, string value) => MapOf("Labels")[name] = value;

    /// <summary>
    /// Applies the settings of a container that is being committed. They override those of its image.
    /// </summary>
    public void Take(ContainerSpec container)
    {
        foreach (string line in container.Env)
            if (line.Split('=', 2) is [var name, var value]) SetVariable(name, value);
        foreach ((string name, string value) in container.Labels.Items) SetLabel(name, value);
        if (!container.Command.IsEmpty)
            (settings["Entrypoint"], settings["Cmd"]) = (Json(container.IsEntrypointCleared ? [] : container.Command), Json([]));
        if (container.GivenArgs() is { IsEmpty: false } args) settings["Cmd"] = Json(args);
        if (container.User is { Length: > 0 } user) settings["User"] = user;
        if (container.WorkingDirectory is { Length: > 0 } directory) settings["WorkingDir"] = directory;
        if (container.StopSignal is { Length: > 0 } signal) settings["StopSignal"] = signal;
    }

    /// <summary>Returns the command of an instruction in shell form or in exec form.</summary>
    private IReadOnlyList<string> ProgramOf(Instruction instruction) =>
        instruction.List ?? [.. ShellProgram, instruction.Text];

    private JsonArray CommandOf(Instruction instruction, DockerfileBudget budget)
    {
        IReadOnlyList<string> program = ProgramOf(instruction);
        budget.SpendText(program.Count); // each command repeats the words of SHELL
        return Json(program);
    }

    private static Dictionary<string, int> IndexVariables(JsonObject settings)
    {
        Dictionary<string, int> indexes = new(StringComparer.Ordinal);
        foreach ((int index, JsonNode? line) in (settings["Env"] as JsonArray ?? []).Index())
            if (((string?)line)?.Split('=', 2) is [var name, _]) indexes[name] = index;
        return indexes;
    }

    private static JsonObject HealthOf(Instruction instruction)
    {
        string[] parts = instruction.Text.Split((char[]?)null, 2);
        if (parts[0].Equals("NONE", StringComparison.OrdinalIgnoreCase)) return new JsonObject { ["Test"] = Json(["NONE"]) };
        if (!parts[0].Equals("CMD", StringComparison.OrdinalIgnoreCase) || parts.Length < 2)
            throw instruction.Wrong("HEALTHCHECK needs NONE, or CMD with a command");
        Instruction command = instruction with { Text = parts[1].Trim() };
        JsonObject health = new() { ["Test"] = Json(command.List is { } program ? ["CMD", .. program] : ["CMD-SHELL", command.Text]) };
        foreach ((string flag, string value) in instruction.Flags)
        {
            if (flag == "retries")
                health["Retries"] = int.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out int retries) ? retries
                    : throw instruction.Wrong($"--retries={value} is not a number");
            else
                health[string.Concat(flag.Split('-').Select(static word => char.ToUpperInvariant(word[0]) + word[1..]))] =
                    NanosecondsOf(value, instruction);
        }

        return health;
    }

    private static long NanosecondsOf(string text, Instruction instruction) => GoDuration.Parse(text) is { IsOk: true, Value: var duration }
        ? duration.Ticks * TimeSpan.NanosecondsPerTick
        : throw instruction.Wrong($"'{text}' is not a duration: write 30s, or 1m30s");

    /// <summary>Parses <c>80</c>, <c>80/udp</c> or <c>8000-8010</c>.</summary>
    private static IEnumerable<string> PortsOf(string text, Instruction instruction)
    {
        Match match = Ports().Match(text);
        int first = match.Success ? int.Parse(match.Groups["first"].Value, CultureInfo.InvariantCulture) : 0;
        int last = match.Groups["last"] is { Success: true, Value: var end } ? int.Parse(end, CultureInfo.InvariantCulture) : first;
        if (first < 1 || last < first || last > ushort.MaxValue)
            throw instruction.Wrong($"Invalid containerPort: {text}: write 80, 53/udp, or 8000-8010");
        string protocol = match.Groups["protocol"] is { Success: true, Value: var given } ? given.ToLowerInvariant() : "tcp";
        return Enumerable.Range(first, last - first + 1).Select(port => string.Create(CultureInfo.InvariantCulture, $"{port}/{protocol}"));
    }

    private JsonObject MapOf(string name)
    {
        if (settings[name] is JsonObject map) return map;
        JsonObject empty = [];
        settings[name] = empty;
        return empty;
    }

    private IReadOnlyList<string> ListOf(string name) => settings[name] is JsonArray list ? [.. list.Select(static item => (string)item!)] : [];

    private static JsonArray Json(IEnumerable<string> list) => [.. list.Select(static item => (JsonNode?)JsonValue.Create(item))];

    [GeneratedRegex("^(?<first>[0-9]{1,5})(-(?<last>[0-9]{1,5}))?(/(?<protocol>tcp|udp|sctp))?$", RegexOptions.IgnoreCase)]
    private static partial Regex Ports();
}
