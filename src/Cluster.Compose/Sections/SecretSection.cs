using System.Collections.Immutable;
using System.Text;
using Cluster.Model.Validation;

namespace Cluster.Compose.Sections;

/// <summary><c>secrets</c> and <c>configs</c> at the top of a file: the content comes from a file, a variable or the text itself.</summary>
internal sealed class FileSection(StackNames names, SourceFiles files)
{
    private const string Advice = "the cluster keeps the content itself; give it with file, environment or content";

    private static readonly Dictionary<string, string> Refused = new(StringComparer.Ordinal)
    {
        ["driver"] = Advice, ["driver_opts"] = Advice,
    };

    private readonly List<FileSpec> _specs = [];

    public Declarations Secrets { get; } = new("secret", "secrets");

    public Declarations Configs { get; } = new("config", "configs");

    /// <summary>Those that the stack itself has.</summary>
    public IReadOnlyList<FileSpec> Specs => _specs;

    public Declarations Of(FileKind kind) => kind == FileKind.Secret ? Secrets : Configs;

    public void Read(Field section, FileKind kind)
    {
        foreach ((string key, Field field) in section.Named())
        {
            FieldMap map = field.Map();
            Declaration declaration = Of(kind).Declare(key, map, names);
            if (!declaration.IsExternal)
            {
                FileSpec spec = new()
                {
                    Kind = kind,
                    Name = declaration.Name,
                    Labels = names.Mark(map["labels"].Pairs()),
                    Content = Content(map),
                    IsTemplate = map["template_driver"].Choice((FileSpec.TemplateDriver, true)) ?? false,
                };
                if (!spec.Content.IsDefault && FileSpecValidator.Validate(spec) is { } refusal) field.Error(refusal.Message);
                _specs.Add(spec);
            }

            map.Done(Refused);
        }
    }

    /// <summary>Default when there is none; the reason is noted.</summary>
    private ImmutableArray<byte> Content(FieldMap map)
    {
        Field file = map["file"], environment = map["environment"], content = map["content"];
        if (new[] { file, environment, content }.Count(source => source.IsPresent) != 1)
        {
            map.Field.Error("one of file, environment and content must say what it holds, or external: true that it is there already");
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
