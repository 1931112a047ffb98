using System.CommandLine;
using Cluster.Cli.CommandLine;
using Cluster.Client.CommandLine;
using Cluster.Daemon;

namespace Cluster.UnitTests.Compatibility;

/// <summary>
/// Commands by all their names, with how many arguments they take, and their flags: <c>--tail=text</c>, <c>--env=text --env=repeated</c>, and what a
/// flag is when it is not given, <c>--tail:all</c>.
/// </summary>
internal static class CommandSurface
{
    private const int MostArguments = 3;

    public static void AddTo(Surface surface)
    {
        Add(surface, "cluster", CliRoot.Create(new CliContext { RawOutput = TextWriter.Null, RawError = TextWriter.Null }));
        Add(surface, "clusterd", DaemonCommand.Create());
    }

    private static void Add(Surface surface, string path, Command command)
    {
        int fewest = command.Arguments.Sum(static argument => argument.Arity.MinimumNumberOfValues);
        long most = command.Arguments.Sum(static argument => (long)argument.Arity.MaximumNumberOfValues);
        surface.Add(
            path, Enumerable.Range(0, MostArguments + 1).Where(count => count >= fewest && count <= most).Select(count => $"arguments:{count}"));
        foreach (Option option in command.Options.Where(static option => !IsRefused(option)))
            foreach (string name in (string[])[option.Name, .. option.Aliases]) surface.Add(path, Describe(name, option));
        foreach (Command verb in command.Subcommands)
        {
            surface.Add(path, [verb.Name, .. verb.Aliases]);
            foreach (string name in (string[])[verb.Name, .. verb.Aliases]) Add(surface, $"{path} {name}", verb);
        }
    }

    /// <summary>As <see cref="UnsupportedFlag"/> makes them.</summary>
    private static bool IsRefused(Option option) => option.Hidden && option.Arity.Equals(ArgumentArity.ZeroOrMore);

    private static IEnumerable<string> Describe(string name, Option option)
    {
        Type type = option.ValueType;
        yield return type == typeof(bool) || type == typeof(void) ? name : $"{name}={KindOf(type.GetElementType() ?? type)}";

        // It takes a range beside a number.
        if (option.Name == "--replicas" && type == typeof(string)) yield return $"{name}=number";
        if (type.IsArray) yield return $"{name}=repeated";
        if (option.HasDefaultValue && option.GetDefaultValue() is { } value and not (false or System.Collections.ICollection))
            yield return $"{name}:{value}";
    }

    private static string KindOf(Type type) => (Nullable.GetUnderlyingType(type) ?? type) switch
    {
        { } number when number == typeof(int) || number == typeof(long) || number == typeof(ulong) || number == typeof(double) => "number",
        { IsEnum: true } choice => string.Join('|', Enum.GetNames(choice)).ToLowerInvariant(),
        _ => "text",
    };
}
