using Cluster.Model;
using Cluster.Model.Specs;
using Cluster.Model.Validation;
using Grpc.Core;

namespace Cluster.Dashboard;

/// <summary>
/// The form in which users edit a service, as text with one line per item. Only the edited fields are applied, to the
/// newest spec, and each error is shown at its field.
/// </summary>
internal static class ServiceForm
{
    private const string Image = "image";

    private static readonly Field[] Fields =
    [
        new(
            Image,
            static spec => WithoutDigest(spec.Container.Image),
            static (spec, text) => ImageReference.Parse(text).Error is { } error ? error : spec.WithImage(text)),
        new("environment", static spec => string.Join('\n', spec.Container.Env.Where(IsOneLine)), WithEnvironment),
        new("ports", static spec => string.Join('\n', spec.Ports.Select(PortSyntax.Write)), WithPorts),
    ];

    public static async Task<JsonNode> ReadAsync(ClusterConnection daemon, string service, CancellationToken ct)
    {
        ServiceSpec spec = (await daemon.GetServiceAsync(service, ct)).Service.Spec.ToModel();
        JsonObject form = [];
        foreach (Field field in Fields) form[field.Name] = field.Read(spec);
        return form;
    }

    /// <param name="daemon">A connection with the editing user's permissions.</param>
    /// <param name="given">Each field's new value, and its previous value under <c>was</c>. <c>renew</c> resolves the
    /// image name again.</param>
    /// <param name="ct">Cancels the operation.</param>
    public static async Task<JsonNode> ChangeAsync(ClusterConnection daemon, JsonObject given, CancellationToken ct)
    {
        JsonObject before = given["was"] as JsonObject ?? throw new PageError("the page did not send the previous values: reload it");
        bool isRenewed = given.ContainsKey("renew");
        Field[] changed = [.. Fields.Where(field => Text(given, field) != Text(before, field) || (isRenewed && field.Name == Image))];
        List<string> warnings = [];
        IReadOnlyDictionary<string, PinnedImage> pins = new Dictionary<string, PinnedImage>();
        if (changed.Any(static field => field.Name == Image))
        {
            string image = Text(given, Fields[0]);
            if (ImageReference.Parse(image).Error is { } wrong) throw new PageError(wrong.Message, Image);
            pins = await ImagePins.GetAsync(daemon, warnings.Add, [image], preferKnown: false, ct);
        }

        try
        {
            await ServiceChange.UpdateAsync(
                daemon,
                PageActions.Get(given, "service"),
                spec => changed.Length == 0
                    ? null
                    : changed.Aggregate(spec, (now, field) => Apply(now, field, Text(before, field), Text(given, field))).WithImages(pins),
                ct);
        }
        catch (RpcException e) when (
            changed.Length == 1 && e.StatusCode is StatusCode.InvalidArgument or StatusCode.FailedPrecondition or StatusCode.AlreadyExists)
        {
            throw new PageError(e.Status.Detail, changed[0].Name);
        }

        return new JsonObject { ["warnings"] = JsonText.Of(warnings) };
    }

    private static ServiceSpec Apply(ServiceSpec spec, Field field, string before, string wanted)
    {
        if (field.Read(spec) != before)
            throw new PageError("another user has changed this field: close the form and open it again", field.Name);
        Result<ServiceSpec> changed = field.Write(spec, wanted);
        return (changed.Error ?? ServiceSpecValidator.Validate(changed.Value)) is { } error
            ? throw new PageError(error.Message, field.Name)
            : changed.Value;
    }

    private static Result<ServiceSpec> WithEnvironment(ServiceSpec spec, string text)
    {
        Result<ValueList<string>> variables = EnvironmentSyntax.Parse(LinesOf(text), lookup: static _ => null);
        if (variables.Error is { } error) return error;
        return spec with
        {
            Container = spec.Container with { Env = [.. variables.Value, .. spec.Container.Env.Where(static variable => !IsOneLine(variable))] },
        };
    }

    private static Result<ServiceSpec> WithPorts(ServiceSpec spec, string text)
    {
        List<PortSpec> ports = [];
        foreach (string line in LinesOf(text))
        {
            Result<ValueList<PortSpec>> parsed = PortSyntax.Parse(line.Trim());
            if (parsed.Error is { } error) return error;
            ports.AddRange(parsed.Value);
        }

        return spec with { Ports = ports.ToValueList() };
    }

    /// <summary>A text box cannot show multi-line variables, so they are left unchanged.</summary>
    private static bool IsOneLine(string variable) => !variable.AsSpan().ContainsAny('\r', '\n');

    /// <summary>Users write names; the cluster adds the digests.</summary>
    public static string WithoutDigest(string image) =>
        ImageReference.Parse(image) is { IsOk: true, Value.Tag: not null } ? image.Split('@')[0] : image;

    private static IEnumerable<string> LinesOf(string text) => text.Split('\n').Where(static line => !string.IsNullOrWhiteSpace(line));

    private static string Text(JsonObject given, Field field) =>
        given[field.Name] is JsonValue value && value.TryGetValue(out string? text)
            ? text.Replace("\r\n", "\n", StringComparison.Ordinal)
            : throw new PageError($"the page did not send the {field.Name}: reload it", field.Name);

    private sealed record Field(string Name, Func<ServiceSpec, string> Read, Func<ServiceSpec, string, Result<ServiceSpec>> Write);
}
