using Cluster.Compose.Variables;

namespace Cluster.Compose.Sections;

/// <summary>
/// Reads a service's <c>env_file</c> and <c>environment</c>; the latter takes precedence. A name without a value takes
/// the caller's value, and is omitted if there is none, even if a file sets it. Files are parsed like <c>.env</c>, with
/// the variables from <c>environment</c> and earlier files. With <c>format: raw</c>, everything after the first = is
/// the value.
/// </summary>
internal sealed class EnvironmentSection(SourceFiles files, ProblemList problems)
{
    private const string Raw = "raw";

    /// <summary>The result is sorted, so that reordering the file changes nothing.</summary>
    public ValueList<string> Read(Field envFile, Field environment)
    {
        SortedDictionary<string, string?> own = Variables(environment);
        SortedDictionary<string, string?> result = new(StringComparer.Ordinal);
        foreach (Field file in envFile.OneOrMore()) AddFile(result, file, own.GetValueOrDefault);
        foreach ((string name, string? value) in own) result[name] = value;
        return result.Where(static variable => variable.Value is not null)
            .Select(static variable => $"{variable.Key}={variable.Value}").ToValueList();
    }

    /// <summary>Reads a map or a list of variables. A name that has no value anywhere gets null.</summary>
    public static SortedDictionary<string, string?> Variables(Field environment)
    {
        SortedDictionary<string, string?> own = new(StringComparer.Ordinal);
        if (environment.IsList)
        {
            foreach (Field item in environment.Items())
                if (item.Text() is { } entry) Add(own, entry, item, item.Error);
        }
        else
        {
            foreach ((string name, Field value) in environment.Named())
                Add(own, value.IsPresent ? $"{name}={value.Text()}" : name, value, value.Error);
        }

        return own;
    }

    /// <summary>
    /// <c>label_file</c> holds labels as an <c>env_file</c> holds variables. <c>labels</c> takes precedence.
    /// </summary>
    public Labels Labels(Field labelFile, Field labels)
    {
        SortedDictionary<string, string?> result = new(StringComparer.Ordinal);
        foreach (Field file in labelFile.OneOrMore()) AddFile(result, file, static _ => null);
        foreach ((string key, string value) in labels.Pairs().Items) result[key] = value;
        return Model.Specs.Labels.From(result.Select(static label => KeyValuePair.Create(label.Key, label.Value ?? "")));
    }

    /// <param name="result">Receives the variables.</param>
    /// <param name="file">A path, or a map that contains one.</param>
    /// <param name="own">Variables that take precedence over those from files.</param>
    private void AddFile(SortedDictionary<string, string?> result, Field file, Func<string, string?> own)
    {
        Field path = file;
        bool isRaw = false, isRequired = true;
        if (file.IsMap)
        {
            FieldMap map = file.Map();
            path = map["path"];
            isRaw = map["format"].Choice((Raw, true)) ?? false;
            isRequired = map["required"].Flag() ?? true;
            map.Done();
            if (!path.IsPresent) file.Error("path is required: the file to read");
        }

        if (path.Text() is not { } name || files.Read(path, name, isRequired) is not { } content) return;
        string place = files.Resolve(path, name);
        if (isRaw)
        {
            AddLines(result, path, place, content);
            return;
        }

        foreach ((string variable, string value) in
            DotEnvFile.Read(content, place, other => path.Variable(other) ?? own(other), problems, result.GetValueOrDefault))
            result[variable] = value;
    }

    private void AddLines(SortedDictionary<string, string?> result, Field field, string path, byte[] content)
    {
        if (!TextFileDecoder.TryDecode(content, out string? text, out int wrong)) problems.ErrorIn(path, wrong, TextFileDecoder.Advice);
        SortedDictionary<string, string?> read = new(StringComparer.Ordinal);
        foreach ((int index, string line) in TextFileDecoder.Lines(text ?? "").Index())
            foreach (string entry in EnvironmentSyntax.EntriesOfFile([line]))
                Add(read, entry, field, message => problems.ErrorIn(path, index + 1, message));
        foreach ((string name, string? value) in read.Where(static variable => variable.Value is not null)) result[name] = value;
    }

    /// <summary>A name that has no value anywhere maps to null.</summary>
    private static void Add(SortedDictionary<string, string?> result, string entry, Field field, Action<string> error)
    {
        Result<ValueList<string>> parsed = EnvironmentSyntax.Parse([entry], field.Variable);
        if (parsed.Error is { } refusal) error(refusal.Message);
        else result[entry.Split('=')[0]] = parsed.Value is [var variable] ? variable[(variable.IndexOf('=', StringComparison.Ordinal) + 1)..] : null;
    }
}
