namespace Cluster.Cli.Contexts;

/// <summary>
/// Stores named cluster connections, one file each in <c>~/.config/cluster/contexts</c> (or below
/// <c>$XDG_CONFIG_HOME</c>), and the name of the current one. Without a current context, commands go to the local
/// daemon.
/// </summary>
internal sealed class ContextStore(Func<string, string?> environment)
{
    /// <summary>Selects the daemon on this machine.</summary>
    public const string Default = "default";

    private const string Extension = ".pem", BuildManagerExtension = ".manager";

    private string Root => Path.Combine(
        environment("XDG_CONFIG_HOME") is { Length: > 0 } config
            ? config
            : Path.Combine(environment("HOME") is { Length: > 0 } home ? home : "/root", ".config"),
        "cluster");

    private string CurrentPath => Path.Combine(Root, "current-context");

    public string Current => File.Exists(CurrentPath) ? File.ReadAllText(CurrentPath).Trim() : Default;

    public IReadOnlyList<string> List() =>
        Directory.Exists(Path.Combine(Root, "contexts"))
            ? [.. Directory.EnumerateFiles(Path.Combine(Root, "contexts"), "*" + Extension).Select(path => Path.GetFileNameWithoutExtension(path))
                .Order(StringComparer.Ordinal)]
            : [];

    public IdentityBundle Load(string name) => IdentityBundle.Read(Existing(name));

    /// <summary>Returns the address of the manager that last built or loaded an image for the context, if it is known.</summary>
    public string? BuildManagerOf(string name)
    {
        try
        {
            return File.Exists(BuildManagerPathOf(name)) ? File.ReadAllText(BuildManagerPathOf(name)).Trim() : null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    public void SetBuildManager(string name, string manager)
    {
        try
        {
            if (BuildManagerOf(name) != manager) File.WriteAllText(BuildManagerPathOf(name), manager + "\n");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The configuration is read-only, so each build starts with the context's first manager.
        }
    }

    public async Task CreateAsync(string name, IdentityBundle bundle)
    {
        string path = PathOf(name);
        if (File.Exists(path)) throw new CliException($"context {name} already exists: run 'cluster context rm {name}' first");
        PrivateFiles.CreateDirectory(Path.GetDirectoryName(path)!);
        await bundle.WriteAsync(path);
    }

    public void Use(string name)
    {
        if (name == Default)
        {
            // The directory does not exist until the first context is created.
            if (File.Exists(CurrentPath)) File.Delete(CurrentPath);
            return;
        }

        Existing(name);
        File.WriteAllText(CurrentPath, name + "\n");
    }

    public void Remove(string name)
    {
        string path = Existing(name);
        if (Current == name) Use(Default);
        File.Delete(path);
        File.Delete(BuildManagerPathOf(name));
    }

    private string BuildManagerPathOf(string name) => Path.ChangeExtension(PathOf(name), BuildManagerExtension);

    private string Existing(string name)
    {
        string path = PathOf(name);
        return File.Exists(path)
            ? path
            : throw new CliException($"no such context: {name}; 'cluster context ls' lists them, 'cluster context create' creates one");
    }

    private string PathOf(string name)
    {
        bool isFit = name.Length is > 0 and <= 64 && name != Default && name.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_' or '.')
            && char.IsAsciiLetterOrDigit(name[0]);
        return isFit
            ? Path.Combine(Root, "contexts", name + Extension)
            : throw new CliException($"'{name}' is not a valid context name: you can use 1-64 letters, digits, '-', '_' and '.', and not 'default'");
    }
}
