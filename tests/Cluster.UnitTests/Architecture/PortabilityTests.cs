using System.Reflection;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using System.Text.RegularExpressions;
using Cluster.Cli.CommandLine;
using Xunit;

namespace Cluster.UnitTests.Architecture;

/// <summary>
/// The platform analyzer (CA1416) keeps the command line running on macOS and Windows. These tests keep it effective.
/// </summary>
public sealed partial class PortabilityTests
{
    private const BindingFlags AllDeclared =
        BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Static | BindingFlags.DeclaredOnly;

    private static readonly Assembly Cli = typeof(CliProgram).Assembly;

    [Fact]
    public void The_analyzer_covers_every_project_that_the_command_line_uses()
    {
        Match section = AnalyzerSection().Match(Sources.Read(".editorconfig"));
        IEnumerable<string> covered = section.Groups["projects"].Value.Split(',').Select(name => "Cluster." + name);

        IEnumerable<string> used = WithReferences(Cli)
            .Select(assembly => assembly == Cli ? "Cluster.Cli" : assembly.GetName().Name!);

        Assert.Empty(used.Except(covered));
    }

    /// <summary>The analyzer takes a native call without an attribute for portable.</summary>
    [Fact]
    public void Every_native_call_names_its_systems()
    {
        MethodInfo[] calls =
        [
            .. WithReferences(Cli)
                .SelectMany(assembly => assembly.GetTypes())
                .SelectMany(type => type.GetMethods(AllDeclared))
                .Where(IsNativeCall),
        ];

        Assert.NotEmpty(calls);
        Assert.Empty(calls.Where(call => !NamesSystems(call)).Select(call => $"{call.DeclaringType}.{call.Name}"));
    }

    [Fact]
    public void Nothing_turns_the_analyzer_off()
    {
        IEnumerable<string> files = Sources.Files("src", "*.cs").Concat(Sources.Files("src", "*.csproj"));

        Assert.DoesNotContain(files, file => Sources.Read(file).Contains("CA1416", StringComparison.Ordinal));
        Assert.DoesNotContain(WithReferences(Cli), assembly =>
            assembly.IsDefined(typeof(SupportedOSPlatformAttribute))
        );
    }

    private static IEnumerable<Assembly> WithReferences(Assembly assembly) =>
        assembly
            .GetReferencedAssemblies()
            .Where(name => name.Name!.StartsWith("Cluster.", StringComparison.Ordinal))
            .SelectMany(name => WithReferences(Assembly.Load(name)))
            .Prepend(assembly)
            .Distinct();

    /// <summary>The stub that LibraryImport generates inside a method has a name in angle brackets.</summary>
    private static bool IsNativeCall(MethodInfo method) =>
        method.IsDefined(typeof(LibraryImportAttribute))
        || (method.Attributes.HasFlag(MethodAttributes.PinvokeImpl) && !method.Name.StartsWith('<'));

    private static bool NamesSystems(MethodInfo method) =>
        method.IsDefined(typeof(SupportedOSPlatformAttribute))
        || method.IsDefined(typeof(UnsupportedOSPlatformAttribute));

    [GeneratedRegex(@"\[src/Cluster\.\{(?<projects>[\w,]+)\}/\*\*\.cs\]\ndotnet_diagnostic\.CA1416\.severity = error")]
    private static partial Regex AnalyzerSection();
}
