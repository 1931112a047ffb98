using Cluster.Model.Ids;

namespace Cluster.Compose.Sections;

/// <summary><c>secrets</c> and <c>configs</c> of a service: the name alone, or with where the container finds it.</summary>
internal static class ServiceFiles
{
    /// <summary>Sorted, so that another order in the file changes nothing.</summary>
    public static ValueList<FileReference> Read(Field secrets, Field configs, FileSection declared) =>
        Read(secrets, FileKind.Secret, declared.Secrets).Concat(Read(configs, FileKind.Config, declared.Configs))
            .OrderBy(file => file.Kind).ThenBy(file => file.Target, StringComparer.Ordinal).ToValueList();

    private static IEnumerable<FileReference> Read(Field field, FileKind kind, Declarations declared)
    {
        foreach (Field item in field.Items())
        {
            if (!item.IsMap)
            {
                if (item.Text() is { } name && declared.Use(item, name) is { } found)
                    yield return new FileReference(kind, found.Name, default, name, 0, 0, FileReference.DefaultMode);
                continue;
            }

            FieldMap map = item.Map();
            Field source = map["source"];
            string? key = source.Text();
            string target = map["target"].Text() ?? key ?? "";
            int uid = map["uid"].Number() ?? 0, gid = map["gid"].Number() ?? 0, mode = map["mode"].FileMode() ?? FileReference.DefaultMode;
            map.Done();
            if (key is null) item.Error("source is missing: name what is declared at the top of the file");
            else if (declared.Use(source, key) is { } found)
                yield return new FileReference(kind, found.Name, default(FileId), target, uid, gid, mode);
        }
    }
}
