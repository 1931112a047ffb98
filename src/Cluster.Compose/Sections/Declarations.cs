namespace Cluster.Compose.Sections;

/// <param name="Name">The object's name in the cluster.</param>
/// <param name="IsExternal">Whether the object is not part of the stack, and must already exist.</param>
internal sealed record Declaration(string Name, bool IsExternal);

/// <summary>
/// The networks, volumes, secrets or configs that a file declares, keyed by the names that its services use.
/// </summary>
internal sealed class Declarations(string noun, string section)
{
    private const int ShownNames = 20;

    /// <summary>Keys that describe how an object is created.</summary>
    private static readonly string[] Settings =
    [
        "attachable", "driver", "driver_opts", "enable_ipv4", "enable_ipv6", "internal", "ipam", "labels",
        "template_driver",
    ];

    private readonly SortedDictionary<string, Declaration> _all = new(StringComparer.Ordinal);
    private readonly Dictionary<string, bool> _isExternal = new(StringComparer.Ordinal);
    private readonly HashSet<string> _used = new(StringComparer.Ordinal);

    /// <summary>Reads the keys that all four kinds have in common. An external object needs no others.</summary>
    public Declaration Declare(string key, FieldMap map, StackNames names)
    {
        Field external = map["external"];
        string? name = map["name"].UnlessEmpty().Text();
        bool isExternal = external.IsMap || external.Flag() == true;
        if (external.IsMap)
        {
            // This is the syntax of file version 3.4 and earlier.
            FieldMap former = external.Map();
            name = former["name"].Text() ?? name;
            former.Done();
        }

        if (isExternal)
        {
            foreach (string setting in Settings)
                if (map.Field.Map()[setting].IsPresent)
                    map[setting].Warn($"this has no effect: an external {noun} is used as it is");
        }

        Declaration declaration = new(name ?? (isExternal ? key : names.Scoped(key)), isExternal);

        // An external object may be declared under several keys.
        if (!_isExternal.TryAdd(declaration.Name, isExternal) && !(isExternal && _isExternal[declaration.Name]))
            map.Field.Error($"{noun} {declaration.Name} is declared twice: give one of them another name");
        _all[key] = declaration;
        return declaration;
    }

    /// <summary>
    /// Resolves a name that a service uses. Reports an error and returns null if the file does not declare it.
    /// </summary>
    public Declaration? Use(Field reference, string key)
    {
        if (_all.TryGetValue(key, out Declaration? declaration))
        {
            _used.Add(declaration.Name);
            return declaration;
        }

        string? nearest = NearestName.Of(key, _all.Keys);
        string names = string.Join(", ", _all.Keys.Take(ShownNames)) + (_all.Count > ShownNames ? " and more" : "");
        string known = _all.Count == 0
            ? $"'{section}' is empty"
            : $"{(nearest is null ? "" : $"did you mean {nearest}? ")}Declared: {names}";
        reference.Error($"{noun} '{key}' is not declared under '{section}' at the top of the file: {known}");
        return null;
    }

    public bool Has(string key) => _all.ContainsKey(key);

    public bool IsUsed(string name) => _used.Contains(name);
}
