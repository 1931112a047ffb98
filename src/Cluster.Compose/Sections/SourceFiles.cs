namespace Cluster.Compose.Sections;

/// <summary>Reads the files that a Compose file names, relative to the directory of the file that names them.</summary>
internal sealed class SourceFiles(ComposeInput input)
{
    /// <summary>A small file can reference a large one many times.</summary>
    private const int MaxBytes = 32 << 20;

    private long _bytes;

    /// <summary>Returns the absolute path.</summary>
    public string Resolve(Field field, string path)
    {
        if (path.Contains('\0', StringComparison.Ordinal))
        {
            field.Error("a path cannot have the character \\0 in it");
            return path;
        }

        return Resolve(field.Source?.Directory ?? input.Directory, path);
    }

    /// <param name="directory">The base for a relative path.</param>
    /// <param name="path">Must not contain the character \0.</param>
    public string Resolve(string directory, string path)
    {
        bool isHome = path == "~" || path.StartsWith("~/", StringComparison.Ordinal);
        return isHome && input.Environment("HOME") is { Length: > 0 } home
            ? System.IO.Path.GetFullPath(System.IO.Path.Join(home, path[1..]))
            : System.IO.Path.GetFullPath(path, System.IO.Path.GetFullPath(directory));
    }

    /// <summary>Returns the absolute path on the nodes, which have no paths of Windows.</summary>
    public string ResolveOnNodes(Field field, string path)
    {
        if (!OperatingSystem.IsWindows()) return Resolve(field, path);
        if (!path.StartsWith('/'))
            field.Error($"'{path}' is a path on this Windows machine: use a volume, a config, or an absolute path on the nodes");
        return "/" + SlashPath.Clean(path);
    }

    public bool IsFile(string path) => input.HasFile(path);

    /// <summary>Like <see cref="Read"/>, for text files.</summary>
    public string? ReadText(Field field, string path)
    {
        if (Read(field, path) is not { } content) return null;
        Result<string> text = TextFileDecoder.Decode(content, Resolve(field, path));
        if (text.IsOk) return text.Value;
        field.Error(text.Error!.Message);
        return null;
    }

    /// <summary>
    /// Reports an error at the field and returns null if the file cannot be read, or is required and missing.
    /// </summary>
    public byte[]? Read(Field field, string path, bool isRequired = true)
    {
        string resolved = Resolve(field, path);
        try
        {
            byte[]? content = input.ReadFile(resolved);
            _bytes += content?.Length ?? 0;
            if (content is not null && _bytes <= MaxBytes) return content;
            if (content is not null)
                field.Error($"with {resolved} the referenced files exceed {MaxBytes} bytes, counting every reference");
            else if (isRequired) field.Error($"no such file {resolved}");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            field.Error($"{resolved} cannot be read: {e.Message}");
        }

        return null;
    }
}
