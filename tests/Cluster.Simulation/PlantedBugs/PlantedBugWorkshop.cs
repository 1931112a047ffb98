using System.Diagnostics;
using System.Text;
using System.Text.Json;

namespace Cluster.Simulation.PlantedBugs;

/// <summary>
/// A copy of the built product, in which one project at a time is patched and built again beside the simulator's own assemblies. Only
/// that project is compiled: the patches change no public surface.
/// </summary>
public sealed class PlantedBugWorkshop : IDisposable
{
    private static readonly string[] RootFiles =
        ["Directory.Build.props", "Directory.Packages.props", "global.json", "BannedSymbols.txt", ".editorconfig"];

    private readonly string _simulator = AppContext.BaseDirectory;
    private readonly string _copy = Directory.CreateTempSubdirectory("cluster-planted-").FullName;
    private readonly Dictionary<string, string[]> _compilers = new(StringComparer.Ordinal);
    private bool _isReady;

    /// <summary>The top of the source tree.</summary>
    public static string Repository
    {
        get
        {
            DirectoryInfo? directory = new(AppContext.BaseDirectory);
            while (directory is not null && !File.Exists(Path.Combine(directory.FullName, "Cluster.sln"))) directory = directory.Parent;
            return directory?.FullName ?? throw new InvalidOperationException("the tests do not run inside the source tree");
        }
    }

    /// <summary>Such as bin/Release/net10.0.</summary>
    private string Output => Path.GetRelativePath(Path.Combine(Repository, "tests/Cluster.Simulation"), _simulator).TrimEnd('/');

    private string Configuration => Output.Split('/')[1];

    /// <summary>Whether a patch fits the sources as they are; empty when it does.</summary>
    internal static string Try(PlantedBug bug) =>
        Run(Repository, "git", "apply", "--check", bug.File) is (0, _) ? "" : $"{bug.Name} does not apply any more: bring the patch up to date";

    /// <summary>What the simulator says of the product with the bug.</summary>
    internal (int ExitCode, string Output) Hunt(PlantedBug bug, int seeds)
    {
        Prepare();
        Require(_copy, "git", "apply", bug.File);
        string assembly = $"{bug.Project}.dll";
        try
        {
            Compile(bug.Project);
            string built = Path.Combine(_copy, "src", bug.Project, "obj", Path.GetRelativePath("bin", Output), assembly);
            File.Copy(built, Path.Combine(_copy, "simulator", assembly), overwrite: true);
            return Run(_copy, DotnetHost.Path, "exec", "simulator/Cluster.Simulation.dll", "--hunt", $"{bug.Breach}", $"{bug.FirstSeed}", $"{seeds}");
        }
        finally
        {
            Require(_copy, "git", "apply", "-R", bug.File);
            File.Copy(Path.Combine(_simulator, assembly), Path.Combine(_copy, "simulator", assembly), overwrite: true);
        }
    }

    public void Dispose() => Directory.Delete(_copy, recursive: true);

    /// <summary>MSBuild is asked only once how: it takes longer than the compiler.</summary>
    private void Compile(string project)
    {
        if (!_compilers.TryGetValue(project, out string[]? compiler))
        {
            string answer = Require(
                _copy, DotnetHost.Path, "msbuild", $"src/{project}", $"-p:Configuration={Configuration}", "-p:BuildProjectReferences=false",
                "-p:RunAnalyzers=false", "-nodeReuse:false", "-t:Compile", "-p:ProvideCommandLineArgs=true", "-p:SkipCompilerExecution=true",
                "-getProperty:RoslynTargetsPath", "-getItem:CscCommandLineArgs");
            using JsonDocument said = JsonDocument.Parse(answer);
            string roslyn = said.RootElement.GetProperty("Properties").GetProperty("RoslynTargetsPath").GetString()!;
            compiler = _compilers[project] = [
                "exec", Path.Combine(roslyn, "bincore", "csc.dll"), "/shared",
                .. said.RootElement.GetProperty("Items").GetProperty("CscCommandLineArgs").EnumerateArray()
                    .Select(static argument => argument.GetProperty("Identity").GetString()!)];
        }

        Require(Path.Combine(_copy, "src", project), DotnetHost.Path, compiler);
    }

    private void Prepare()
    {
        if (_isReady) return;
        foreach (string file in RootFiles) File.Copy(Path.Combine(Repository, file), Path.Combine(_copy, file));
        CopyTree(Path.Combine(Repository, "proto"), Path.Combine(_copy, "proto"));
        foreach (string project in SimulatedProjects())
            CopyTree(Path.Combine(Repository, "src", project), Path.Combine(_copy, "src", project));
        CopyTree(_simulator, Path.Combine(_copy, "simulator"));
        _isReady = true;
    }

    /// <summary>The projects whose assemblies the simulator has, which includes all that these refer to.</summary>
    private IEnumerable<string> SimulatedProjects() => new DirectoryInfo(Path.Combine(Repository, "src")).GetDirectories()
        .Select(static directory => directory.Name)
        .Where(project => File.Exists(Path.Combine(_simulator, $"{project}.dll")));

    /// <summary>With times, so that nothing is built that need not be; without what was built for other configurations.</summary>
    private void CopyTree(string from, string to)
    {
        Directory.CreateDirectory(to);
        foreach (string file in Directory.GetFiles(from))
        {
            string copy = Path.Combine(to, Path.GetFileName(file));
            File.Copy(file, copy);
            File.SetLastWriteTimeUtc(copy, File.GetLastWriteTimeUtc(file));
        }

        foreach (string directory in Directory.GetDirectories(from))
        {
            string name = Path.GetFileName(directory);
            bool isOther = Path.GetFileName(from) is "bin" or "obj" && name is "Debug" or "Release" && name != Configuration;
            if (!isOther) CopyTree(directory, Path.Combine(to, name));
        }
    }

    private static string Require(string directory, string program, params string[] arguments)
    {
        (int exitCode, string output) = Run(directory, program, arguments);
        return exitCode == 0
            ? output
            : throw new InvalidOperationException($"{program} {string.Join(' ', arguments)} ended with {exitCode}:\n{output}");
    }

    private static (int ExitCode, string Output) Run(string directory, string program, params string[] arguments)
    {
        ProcessStartInfo start =
            new(program, arguments) { WorkingDirectory = directory, RedirectStandardOutput = true, RedirectStandardError = true };

        // Most bugs are caught by one of the first seeds, which take less time than to optimise all code before it runs.
        start.Environment["DOTNET_TC_QuickJit"] = "1";
        start.Environment["DOTNET_TieredPGO"] = "0";
        using Process process = Process.Start(start) ?? throw new InvalidOperationException($"{program} did not start");
        StringBuilder errors = new();
        process.ErrorDataReceived += (_, line) => errors.AppendLine(line.Data);
        process.BeginErrorReadLine();
        string output = process.StandardOutput.ReadToEnd();
        process.WaitForExit();
        return (process.ExitCode, output + errors);
    }
}
