using Cluster.Client.Login;
using Cluster.Client.Ssh;

namespace Cluster.Client.Contexts;

/// <summary>
/// Stores named cluster connections, one file each in <c>~/.config/cluster/contexts</c> (or below
/// <c>$XDG_CONFIG_HOME</c>), and the name of the current one. Without a current context, commands go to the local
/// daemon.
/// </summary>
internal sealed class ContextStore(Func<string, string?> environment)
{
    /// <summary>Selects the daemon on this machine.</summary>
    public const string Default = "default";

    private const string Extension = ".pem", SshExtension = ".ssh", BuildManagerExtension = ".manager";

    private string Root => Path.Combine(
        environment("XDG_CONFIG_HOME") is { Length: > 0 } config
            ? config
            : Path.Combine(environment("HOME") is { Length: > 0 } home ? home : "/root", ".config"),
        "cluster");

    private string CurrentPath => Path.Combine(Root, "current-context");

    public string Current => File.Exists(CurrentPath) ? File.ReadAllText(CurrentPath).Trim() : Default;

    public IReadOnlyList<string> List() =>
        Directory.Exists(Path.Combine(Root, "contexts"))
            ? [.. Directory.EnumerateFiles(Path.Combine(Root, "contexts")).Where(static path => Path.GetExtension(path) is Extension or SshExtension)
                .Select(path => Path.GetFileNameWithoutExtension(path)).Distinct().Order(StringComparer.Ordinal)]
            : [];

    public bool Has(string name) => File.Exists(PathOf(name)) || File.Exists(SshPathOf(name));

    public IdentityBundle Load(string name) => Existing(name) == PathOf(name)
        ? IdentityBundle.Read(PathOf(name))
        : throw new CliException($"context {name} uses SSH and has no identity: give its managers as {SshAddress.Form}");

    /// <summary>Returns null if there is no such context, or if it has an identity.</summary>
    public SshContext? FindSsh(string name) => IsSsh(name) ? SshContext.Read(SshPathOf(name)) : null;

    public bool IsSsh(string name) => IsName(name) && File.Exists(SshPathOf(name));

    /// <summary>Creates or replaces an SSH context.</summary>
    public Task SaveAsync(string name, SshContext context)
    {
        CreateDirectory();
        return context.WriteAsync(SshPathOf(name));
    }

    public void RequireUnused(string name)
    {
        if (Has(name)) throw new CliException($"context {name} already exists: run 'cluster context rm {name}' first");
    }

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
        RequireUnused(name);
        CreateDirectory();
        await bundle.WriteAsync(PathOf(name));
    }

    /// <summary>Returns null unless the context is from <c>cluster login</c>.</summary>
    public IdentityBundle? FindLogin(string name) =>
        IsName(name) && !IsSsh(name) && Has(name) && Load(name) is { Login: not LoginState.None } identity ? identity : null;

    /// <summary>Checks that a login can be saved under the name. It never replaces another kind of context.</summary>
    public void PrepareLogin(string name)
    {
        if (Has(name) && FindLogin(name) is null)
            throw new CliException($"context {name} is not from 'cluster login': choose another name with --name");
        CreateDirectory();
    }

    public Task ReplaceAsync(string name, IdentityBundle bundle) => bundle.WriteAsync(PathOf(name));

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

    private void CreateDirectory() => PrivateFiles.CreateDirectory(Path.Combine(Root, "contexts"));

    private string SshPathOf(string name) => Path.ChangeExtension(PathOf(name), SshExtension);

    private string BuildManagerPathOf(string name) => Path.ChangeExtension(PathOf(name), BuildManagerExtension);

    private string Existing(string name)
    {
        string path = File.Exists(SshPathOf(name)) ? SshPathOf(name) : PathOf(name);
        return File.Exists(path)
            ? path
            : throw new CliException($"no such context: {name}; 'cluster context ls' lists them, 'cluster context create' creates one");
    }

    private static bool IsName(string name) =>
        name.Length is > 0 and <= 64 && name != Default && name.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_' or '.')
            && char.IsAsciiLetterOrDigit(name[0]);

    private string PathOf(string name)
    {
        return IsName(name)
            ? Path.Combine(Root, "contexts", name + Extension)
            : throw new CliException($"'{name}' is not a valid context name: you can use 1-64 letters, digits, '-', '_' and '.', and not 'default'");
    }
}
