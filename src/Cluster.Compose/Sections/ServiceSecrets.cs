using Cluster.Model.Ids;

namespace Cluster.Compose.Sections;

/// <summary>
/// Reads a service's <c>secrets</c> and <c>configs</c>: each is a name, optionally with its target in the container.
/// </summary>
internal static class ServiceSecrets
{
    private static readonly string[] FileKeys = ["target", "uid", "gid", "mode"];

    /// <summary>The result is sorted, so that reordering the file changes nothing.</summary>
    public static ValueList<SecretReference> Read(Field secrets, Field configs, SecretSection declared) =>
        Read(secrets, SecretKind.Secret, declared.Secrets).Concat(Read(configs, SecretKind.Config, declared.Configs))
            .OrderBy(file => file.Kind).ThenBy(file => file.Target, StringComparer.Ordinal).ToValueList();

    private static IEnumerable<SecretReference> Read(Field field, SecretKind kind, Declarations declared)
    {
        foreach (Field item in field.Items())
        {
            if (!item.IsMap)
            {
                if (item.Text() is { } name && declared.Use(item, name) is { } found)
                    yield return new SecretReference(kind, found.Name, default, name, 0, 0, SecretReference.DefaultMode);
                continue;
            }

            FieldMap map = item.Map();
            Field source = map["source"];
            string? key = source.Text();
            string target = map["target"].Text() ?? key ?? "";
            int uid = map["uid"].Number() ?? 0, gid = map["gid"].Number() ?? 0, mode = map["mode"].FileMode() ?? SecretReference.DefaultMode;
            if (kind == SecretKind.Secret && map["x-cluster-env"].Text() is { } variable)
            {
                target = SecretVariable.Scheme + variable;
                if (FileKeys.FirstOrDefault(one => map[one].IsPresent) is { } fileKey)
                    map[fileKey].Error($"{fileKey} is for files, not for x-cluster-env: list the secret twice to get a file too");
            }

            map.Done();
            if (key is null) item.Error("source is missing: name a top-level declaration");
            else if (declared.Use(source, key) is { } found)
                yield return new SecretReference(kind, found.Name, default(SecretId), target, uid, gid, mode);
        }
    }
}
