using Cluster.Cli.Routes;
using Cluster.Model.Specs;

namespace Cluster.Cli.Services.Flags;

/// <summary>All flags that create or change a service's spec, except its name and image.</summary>
/// <param name="isUpdate">Whether the flags are for <c>update</c>.</param>
/// <param name="environment">The caller's environment, for variables given by name alone.</param>
internal sealed class ServiceFlags(bool isUpdate, Func<string, string?> environment)
{
    private readonly SpecFlags[] _parts =
    [
        new ModeFlags(isUpdate), new ReplicaFlags(isUpdate),
        new ScheduleFlags(isUpdate), new ProcessFlags(isUpdate, environment), new SecretFlags(isUpdate),
        new EndpointFlags(isUpdate), new NameFlags(isUpdate), new PlacementFlags(isUpdate), new ResourceFlags(isUpdate), new IsolationFlags(isUpdate),
        new PrivilegeFlags(isUpdate), new DependencyFlags(isUpdate), new RestartFlags(isUpdate), new HealthFlags(isUpdate),
        PassiveCheckFlags.OfReadiness(isUpdate), PassiveCheckFlags.OfPrimary(isUpdate), new MemberFlags(isUpdate),
        UpdatePolicyFlags.ForUpdates(isUpdate),
        new UpdateStrategyFlags(isUpdate), UpdatePolicyFlags.ForRollbacks(isUpdate), new RouteFlags(isUpdate),
    ];

    /// <summary>Adds the flags, including the Swarm flags that are rejected.</summary>
    public void AddTo(Command command)
    {
        foreach (Option option in _parts.SelectMany(part => part.Options).Concat(Refused())) command.Add(option);
    }

    public ServiceSpec Apply(ServiceSpec spec, ParseResult flags) => _parts.Aggregate(spec, (present, part) => part.Apply(present, flags));

    /// <inheritdoc cref="SpecFlags.NotesOn"/>
    public IEnumerable<string> NotesOn(ServiceSpec spec, ParseResult flags) => _parts.SelectMany(part => part.NotesOn(spec, flags));

    /// <summary>Images of mounts that the flags add.</summary>
    public IEnumerable<string> MountedImages(ParseResult flags) => _parts.OfType<SecretFlags>().SelectMany(part => part.MountedImages(flags));

    /// <summary>Whether the flags publish any ports.</summary>
    public bool PublishesPorts(ParseResult flags) => _parts.OfType<EndpointFlags>().Any(part => part.PublishesPorts(flags));

    /// <summary>Returns the first of these flags that is on the command line, or null if there is none.</summary>
    public Option? FirstGiven(ParseResult flags) =>
        _parts.SelectMany(part => part.Options).FirstOrDefault(option => SpecFlags.IsGiven(flags, option));

    private IEnumerable<Option> Refused()
    {
        yield return UnsupportedFlag.OfWindows("--credential-spec", "credential specs apply only to Windows containers");
        yield return UnsupportedFlag.OfWindows("--isolation", "it applies only to Windows containers");
        yield return UnsupportedFlag.Needless<string>(
            "--memory-swappiness", "--memory-swap sets a task's swap limit; cgroups v2 has no swappiness setting");
    }
}

/// <summary>
/// The flags for one part of a service's spec, shared by <c>create</c> and <c>update</c>. Given flags are written to
/// the spec, and the rest stays unchanged. A list has one flag for <c>create</c> (<c>--env</c>), and two for
/// <c>update</c> (<c>--env-add</c>, <c>--env-rm</c>).
/// </summary>
/// <param name="isUpdate">Whether the flags are for <c>update</c>.</param>
internal abstract class SpecFlags(bool isUpdate)
{
    private readonly List<Option> _options = [];

    public IReadOnlyList<Option> Options => _options;

    protected bool IsUpdate { get; } = isUpdate;

    /// <summary>Returns the spec with this part's flags applied.</summary>
    public abstract ServiceSpec Apply(ServiceSpec spec, ParseResult flags);

    /// <summary>Names what an update keeps of the spec, although the flags seem to replace it.</summary>
    public virtual IEnumerable<string> NotesOn(ServiceSpec spec, ParseResult flags) => [];

    /// <summary>Whether the flag is on the command line.</summary>
    public static bool IsGiven(ParseResult flags, Option option) => flags.GetResult(option) is { Implicit: false };

    protected Option<string> Text(string name, string description, params string[] aliases) =>
        Known(new Option<string>(name, aliases) { Description = description });

    protected Option<string[]> Texts(string name, string description, params string[] aliases) =>
        Known(new Option<string[]>(name, aliases) { Description = description, Arity = ArgumentArity.OneOrMore });

    protected Option<bool> Switch(string name, string description, params string[] aliases) =>
        Known(new Option<bool>(name, aliases) { Description = description });

    protected Option<int?> Number(string name, string description, params string[] aliases) =>
        Known(new Option<int?>(name, aliases) { Description = description });

    protected Option<long?> LongNumber(string name, string description) => Known(new Option<long?>(name) { Description = description });

    /// <param name="name">The flag's name for <c>create</c>, such as <c>--env</c>.</param>
    /// <param name="description">Describes the items that are added.</param>
    /// <param name="noun">The name of one item, such as "environment variable".</param>
    /// <param name="key">Describes the value that <c>-rm</c> takes, such as "its name".</param>
    /// <param name="alias">An alias of the <c>create</c> flag.</param>
    protected ListFlag List(string name, string description, string noun, string key, string? alias = null)
    {
        Option<string[]> add =
            IsUpdate ? Texts(name + "-add", $"Add or update: {description}") : Texts(name, description, alias is null ? [] : [alias]);
        return new ListFlag(add, IsUpdate ? Texts(name + "-rm", $"Remove the {noun}: {DescribeRemoval(name, key)}") : null, noun);
    }

    /// <summary>Returns the value of a flag for which an empty value clears the setting.</summary>
    protected static string? TextOr(ParseResult flags, Option<string> option, string? present) =>
        !IsGiven(flags, option) ? present : flags.GetValue(option) is { Length: > 0 } text ? text : null;

    protected static T ValueOr<T>(ParseResult flags, Option<string> option, T present, Func<string, T> parse) =>
        IsGiven(flags, option) ? parse(flags.GetValue(option) ?? "") : present;

    protected static int NumberOr(ParseResult flags, Option<int?> option, int present) => flags.GetValue(option) ?? present;

    /// <summary>Every <c>-rm</c> flag also takes the text that added the item.</summary>
    private static string DescribeRemoval(string name, string key) => key == "as it was given" ? key : $"{key}, or as for {name}-add";

    private T Known<T>(T option)
        where T : Option
    {
        _options.Add(option);
        return option;
    }
}

/// <summary>
/// The flags for a list in a spec: one that adds items and, for <c>update</c>, one that removes them.
/// </summary>
internal sealed class ListFlag(Option<string[]> add, Option<string[]>? remove, string noun)
{
    public IReadOnlyList<string> Added(ParseResult flags) => flags.GetValue(add) ?? [];

    public IReadOnlyList<string> Removed(ParseResult flags) => remove is null ? [] : flags.GetValue(remove) ?? [];

    /// <summary>
    /// Applies the removals, whose items must exist, and then the additions. An added item replaces one with the same
    /// key, so adding it again changes nothing.
    /// </summary>
    public ValueList<T> Apply<T>(
        ParseResult flags, ValueList<T> present, IEnumerable<T> added, Func<T, string> key, Func<T, string, bool>? isCalled = null) =>
        Apply(present, Removed(flags), added, key, isCalled);

    public ValueList<T> Apply<T>(
        ValueList<T> present, IEnumerable<string> removed, IEnumerable<T> added, Func<T, string> key, Func<T, string, bool>? isCalled = null)
    {
        List<T> items = [.. present];
        foreach (string name in removed)
        {
            if (items.RemoveAll(item => isCalled?.Invoke(item, name) ?? key(item) == name) == 0) throw Missing(name);
        }

        HashSet<int> taken = [];
        int known = items.Count;
        foreach (T item in added)
        {
            int at = items.FindIndex(0, known, other => key(other) == key(item));
            if (at >= 0 && taken.Add(at)) items[at] = item;
            else items.Add(item);
        }

        return items.ToValueList();
    }

    public ValueList<string> Apply(ParseResult flags, ValueList<string> present) => Apply(flags, present, Added(flags), text => text);

    public Labels Apply(ParseResult flags, Labels present)
    {
        foreach (string text in Removed(flags))
        {
            string name = LabelSyntax.KeyOf(text, key => present.Get(key) is not null);
            if (present.Get(name) is null) throw Missing(text);
            present = present.Without(name);
        }

        foreach ((string name, string value) in LabelSyntax.Parse(Added(flags)).OrFail().Items) present = present.With(name, value);
        return present;
    }

    public CliException Missing(string name) => new($"{remove?.Name} {name}: the service has no such {noun}");
}
