namespace Cluster.Benchmarks.Build;

/// <summary>A web site of many small files with its Dockerfile and stack file, in a directory of its own.</summary>
/// <param name="directory">The build context.</param>
/// <param name="port">The port that the stack publishes.</param>
internal sealed class BenchmarkProject(string directory, int port)
{
    private const int FilesPerDirectory = 50;
    private const int MaxFileBytes = 8000;

    private int _changes;

    public string StackFile => Path.Combine(directory, "stack.yml");

    public string VersionUrl => $"http://{Labs.BenchmarkLab.AddressOf("m1")}:{port}/version";

    /// <summary>Writes files of up to 8 kB, the same ones in every run.</summary>
    public void Create(int files)
    {
        Random random = new(1);
        for (int i = 0; i < files; i++)
        {
            string folder = Path.Combine(directory, "src", $"module{i / FilesPerDirectory}");
            Directory.CreateDirectory(folder);
            string text = random.GetString("abcdefghijklmnopqrstuvwxyz \n", random.Next(1, MaxFileBytes));
            File.WriteAllText(Path.Combine(folder, $"file{i}.js"), text);
        }

        File.WriteAllText(Path.Combine(directory, "Dockerfile"), "FROM lab/web:1\nCOPY . /www/\n");
        File.WriteAllText(StackFile, $"services:\n  web:\n    build: .\n    ports: [\"{port}:80\"]\n");
    }

    /// <summary>Changes one line, and returns the text that the site must then serve.</summary>
    public string Change()
    {
        string version = $"{port}-{++_changes}";
        File.WriteAllText(Path.Combine(directory, "version"), version + "\n");
        return version;
    }
}
