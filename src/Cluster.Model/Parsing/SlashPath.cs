namespace Cluster.Model.Parsing;

/// <summary>
/// Paths as nodes, containers and archives have them. <see cref="Path"/> would add drives and backslashes on Windows.
/// </summary>
public static class SlashPath
{
    /// <summary>Returns the path below the root, without ".", ".." and surplus slashes. The root itself is empty.</summary>
    public static string Clean(string path)
    {
        Stack<string> names = [];
        foreach (string name in path.Split('/'))
        {
            if (name == "..")
            {
                names.TryPop(out _);
            }
            else if (name is not ("" or "."))
            {
                names.Push(name);
            }
        }

        return string.Join('/', names.Reverse());
    }

    /// <summary>Returns a path of this machine with slashes, which Windows accepts too.</summary>
    public static string FromLocal(string path) => path.Replace(Path.DirectorySeparatorChar, '/');
}
