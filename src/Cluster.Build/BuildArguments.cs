using Cluster.Build.Dockerfiles;

namespace Cluster.Build;

/// <summary>The build-time variables that ARG declares, with the values that the user supplies.</summary>
/// <param name="given">The values from <c>--build-arg</c>.</param>
/// <param name="outer">The ARGs before the first FROM. Null if this instance holds those.</param>
internal sealed class BuildArguments(Labels given, BuildArguments? outer)
{
    /// <summary>Passed to commands without an ARG. They do not affect the image, so they are not recorded.</summary>
    private static readonly string[] Proxies = ["HTTP_PROXY", "HTTPS_PROXY", "FTP_PROXY", "NO_PROXY", "ALL_PROXY"];

    private readonly SortedDictionary<string, string?> _values = new(StringComparer.Ordinal);

    /// <summary>The arguments as environment entries.</summary>
    public IEnumerable<string> Env => _values.Where(static pair => pair.Value is not null).Select(static pair => $"{pair.Key}={pair.Value}");

    public IEnumerable<string> ProxyEnv => given.Items.Where(static pair => IsProxy(pair.Key)).Select(static pair => $"{pair.Key}={pair.Value}");

    /// <summary>An ARG without a value inherits the one declared before the first FROM.</summary>
    public void Declare(Instruction instruction, Words words)
    {
        foreach (string word in words.Split(instruction.Text))
        {
            string[] pair = word.Split('=', 2);
            string name = words.Expand(pair[0]);
            _values[name] =
                given.Get(name) ?? (pair.Length > 1 ? words.Expand(pair[1]) : ValueOf(name) ?? outer?.ValueOf(name));
        }
    }

    /// <summary>Sets the automatic arguments, which FROM knows and which an ARG without a value asks for.</summary>
    public void Predefine(BuildPlatform own, BuildPlatform wanted, string target)
    {
        SetPlatform("BUILD", own);
        SetPlatform("TARGET", wanted);
        Set("TARGETSTAGE", target.Length > 0 ? target : "default");

        void SetPlatform(string side, BuildPlatform platform)
        {
            Set(side + "PLATFORM", platform.ToString());
            Set(side + "OS", "linux");
            Set(side + "ARCH", platform.Architecture);
            Set(side + "VARIANT", platform.Variant);
        }

        void Set(string name, string value) => _values[name] = given.Get(name) ?? value;
    }

    /// <summary>A stage inherits the arguments of the stage that it builds on.</summary>
    public BuildArguments Copy(DockerfileBudget budget)
    {
        budget.SpendText(_values.Keys.Sum(static name => $"ARG {name}\n".Length)); // the values are shared
        BuildArguments copy = new(given, outer);
        foreach ((string name, string? value) in _values) copy._values[name] = value;
        return copy;
    }

    public string? ValueOf(string name) => _values.GetValueOrDefault(name);

    /// <summary>What was given, and no ARG has asked for.</summary>
    /// <param name="built">The arguments of the stages that were built; those of skipped stages count too.</param>
    public static IEnumerable<string> Unknown(Labels given, Dockerfile dockerfile, IEnumerable<BuildArguments> built)
    {
        IEnumerable<string> written =
            dockerfile.Arguments.Concat(dockerfile.Stages.SelectMany(static stage => stage.Steps))
            .Where(static step => step.Keyword == "ARG").SelectMany(step => Words.Split(step.Text, dockerfile.Escape))
            .Select(static word => word.Split('=')[0]);
        return given.Items.Select(static pair => pair.Key).Where(static name => !IsProxy(name))
            .Except(
                written.Concat(built.SelectMany(static arguments => arguments._values.Keys)), StringComparer.Ordinal);
    }

    private static bool IsProxy(string name) => Proxies.Contains(name, StringComparer.OrdinalIgnoreCase);
}
