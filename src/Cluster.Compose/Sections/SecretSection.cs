using System.Collections.Immutable;
using System.Text;
using Cluster.Model.Validation;

namespace Cluster.Compose.Sections;

/// <summary>
/// Reads the top-level <c>secrets</c> and <c>configs</c>. The content comes from a file, a variable or inline text.
/// </summary>
internal sealed class SecretSection(StackNames names, SourceFiles files)
{
    private const string EncryptedKey = "x-cluster-encrypted";

    private const string Advice = "the cluster keeps the content itself; give it with file, environment or content";

    private static readonly Dictionary<string, string> Refused = new(StringComparer.Ordinal)
    {
        ["driver"] = Advice, ["driver_opts"] = Advice,
    };

    private readonly List<SecretSpec> _specs = [];

    public Declarations Secrets { get; } = new("secret", "secrets");

    public Declarations Configs { get; } = new("config", "configs");

    /// <summary>The secrets and configs that the stack itself defines.</summary>
    public IReadOnlyList<SecretSpec> Specs => _specs;

    public Declarations Of(SecretKind kind) => kind == SecretKind.Secret ? Secrets : Configs;

    public void Read(Field section, SecretKind kind)
    {
        foreach ((string key, Field field) in section.Named())
        {
            FieldMap map = field.Map();
            Declaration declaration = Of(kind).Declare(key, map, names);
            if (!declaration.IsExternal)
            {
                SecretSpec spec = new()
                {
                    Kind = kind,
                    Name = declaration.Name,
                    Labels = names.Mark(map["labels"].Pairs()),
                    Content = Content(map),
                    IsTemplate = map["template_driver"].Choice((SecretSpec.TemplateDriver, true)) ?? false,
                    IsEncrypted = map[EncryptedKey].Flag() ?? false,
                };
                if (kind == SecretKind.Secret && !map[EncryptedKey].IsPresent && SecretSpec.IsAgeFile(spec.Content.AsSpan()))
                    field.Warn($"this is an age file, which containers get as it is: set {EncryptedKey}: true to have it decrypted");
                if (!spec.Content.IsDefault && SecretSpecValidator.Validate(spec) is { } error) field.Error(error.Message);
                _specs.Add(spec);
            }

            map.Done(Refused);
        }
    }

    /// <summary>Returns the default value if there is no content, after reporting the reason.</summary>
    private ImmutableArray<byte> Content(FieldMap map)
    {
        Field file = map["file"], environment = map["environment"], content = map["content"];
        if (new[] { file, environment, content }.Count(source => source.IsPresent) != 1)
        {
            map.Field.Error("give its content with file, environment or content, or set external: true if it already exists");
            return default;
        }

        if (file.Text() is { } path) return files.Read(file, path) is { } bytes ? [.. bytes] : default;
        if (environment.Text() is { } name)
        {
            if (environment.Variable(name) is { } value) return [.. Encoding.UTF8.GetBytes(value)];
            environment.Error($"the variable {name} is not set");
            return default;
        }

        return content.Text() is { } text ? [.. Encoding.UTF8.GetBytes(text)] : default;
    }
}
