using Cluster.Compose.Sections;
using Cluster.Compose.Variables;

namespace Cluster.Compose.Documents;

/// <summary>
/// One item of <c>include</c>: files that form one document. Variables that are not otherwise set come from its
/// <c>env_file</c>, or from <c>.env</c> in its base directory.
/// </summary>
/// <param name="Paths">The paths of the files.</param>
/// <param name="Directory">The base for their relative paths. Null means each file's own directory.</param>
/// <param name="Variables">The including file's variables, plus the item's own.</param>
internal sealed record IncludeItem(Field Place, IReadOnlyList<Field> Paths, string? Directory, Interpolation Variables)
{
    /// <param name="item">A path, or a map that contains one.</param>
    /// <param name="files">Reads the env files.</param>
    /// <param name="outer">The variables of the including file.</param>
    /// <param name="problems">Collects the problems in the env files.</param>
    public static IncludeItem Of(Field item, SourceFiles files, Interpolation outer, ProblemList problems)
    {
        Field place = item, variables = item;
        string? directory = null;
        if (item.IsMap)
        {
            FieldMap map = item.Map();
            (place, variables) = (map["path"], map["env_file"]);
            if (map["project_directory"].Text() is { } start) directory = files.Resolve(map["project_directory"], start);
            map.Done();
            if (!place.IsPresent) item.Error("path is required: the file to include");
        }

        IReadOnlyList<Field> paths = place.OneOrMore();
        Dictionary<string, string> own = new(StringComparer.Ordinal);
        Interpolation all = new(name => outer.ValueOf(name) ?? own.GetValueOrDefault(name));
        if (item.IsMap && variables.IsPresent)
        {
            foreach (Field file in variables.OneOrMore())
                if (file.Text() is { } path) Add(file, path, isRequired: true);
        }
        else if (paths is [var first, ..] && first.Text() is { } path)
        {
            Add(item, Path.Combine(directory ?? Path.GetDirectoryName(files.Resolve(first, path)) ?? "/", DotEnvFile.UsualName), isRequired: false);
        }

        return new IncludeItem(place, paths, directory, all);

        void Add(Field file, string path, bool isRequired)
        {
            if (files.Read(file, path, isRequired) is not { } content) return;
            foreach ((string name, string value) in
                DotEnvFile.Read(content, files.Resolve(file, path), outer.ValueOf, problems, own.GetValueOrDefault))
                own[name] = value;
        }
    }
}
