namespace Cluster.Cli.Output;

/// <summary>Prints the objects of a report as <c>--format</c> asks: each as one line of JSON, or through a template.</summary>
internal sealed class ReportWriter
{
    private readonly TextWriter _output;
    private readonly FormatTemplate? _template;

    /// <param name="output">Standard output.</param>
    /// <param name="format">The value of <c>--format</c>.</param>
    /// <exception cref="CliException">The format is not valid.</exception>
    public ReportWriter(TextWriter output, string? format)
    {
        _output = output;
        if (format is null or "" or "text")
        {
            return;
        }

        IsRequested = true;
        if (format == "json")
        {
            return;
        }

        if (!format.Contains("{{", StringComparison.Ordinal))
        {
            throw new CliException(
                $"--format '{format}' is not text, json or a template with fields such as {{{{.Name}}}}"
            );
        }

        _template = FormatTemplate.Parse(format);
    }

    /// <summary>False if the user wants the text for people.</summary>
    public bool IsRequested { get; }

    /// <summary>The writer for the text of a report that is printed while it is gathered. It discards what the object replaces.</summary>
    public TextWriter Text => IsRequested ? TextWriter.Null : _output;

    /// <summary>Prints the object, unless the user wants text.</summary>
    public Task WriteAsync(JsonObject json) =>
        IsRequested ? _output.WriteLineAsync(_template?.Render(json) ?? JsonText.Compact(json)) : Task.CompletedTask;

    /// <summary>Prints either the object or the lines.</summary>
    public async Task WriteAsync(JsonObject json, params IEnumerable<string> lines)
    {
        await WriteAsync(json);
        foreach (string line in lines)
        {
            await Text.WriteLineAsync(line);
        }
    }

    public Task FlushAsync() => _output.FlushAsync(CancellationToken.None);

    /// <summary>Does the work of a command that changes something, and prints its result, also after a failure.</summary>
    /// <param name="describe">Returns the result so far, always with the same keys.</param>
    public async Task WriteResultAsync(Func<Task> workAsync, Func<JsonObject> describe, bool isDryRun)
    {
        if (!IsRequested)
        {
            await workAsync();
            return;
        }

        // A typo in the template must not show only after the change.
        RequireFields(ResultWith(""));
        try
        {
            await workAsync();
        }
        catch (Exception e) when (ErrorText.Describe(e) is { } error)
        {
            await WriteFailureAsync(ResultWith(error));
            throw;
        }

        await WriteAsync(ResultWith(""));

        JsonObject ResultWith(string error)
        {
            JsonObject json = describe();
            json["DryRun"] = isDryRun;
            json["Error"] = error;
            return json;
        }
    }

    private void RequireFields(JsonObject json)
    {
        if (_template?.Fields.FirstOrDefault(field => !json.ContainsKey(field)) is { } unknown)
        {
            string known = string.Join(", ", json.Select(static field => field.Key));
            throw new CliException($"--format: unknown field '{unknown}'; fields are {known}");
        }
    }

    private async Task WriteFailureAsync(JsonObject json)
    {
        try
        {
            await WriteAsync(json);
        }
        catch (CliException)
        {
            // The template needs a part that the failure has left out, and the failure is the better message.
        }
    }
}
