using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;

namespace Cluster.DockerFormat;

/// <summary>A secret, or a config with its content in base64, as <c>inspect</c> shows it, in the shape of Docker's API.</summary>
public static class SecretJson
{
    /// <summary>The content's field, in the spec.</summary>
    public const string Data = "Data";

    public static JsonObject Of(SecretRecord file)
    {
        JsonObject spec = WithoutContent(file);
        if (file.Kind == SecretKind.Config) spec[Data] = Convert.ToBase64String(file.Content.AsSpan());
        return new JsonObject
        {
            ["ID"] = file.Id.ToString(),
            ["Version"] = new JsonObject { ["Index"] = file.Meta.Version },
            ["CreatedAt"] = JsonText.Of(file.Meta.CreatedAt),
            ["UpdatedAt"] = JsonText.Of(file.Meta.UpdatedAt),
            ["Revision"] = file.Revision,
            ["Spec"] = spec,
        };
    }

    /// <summary>Returns the spec without its content.</summary>
    public static JsonObject WithoutContent(SecretRecord file)
    {
        JsonObject spec = new() { ["Name"] = file.Name, ["Labels"] = JsonText.Of(file.Labels.Items) };
        if (file.IsTemplate) spec["Templating"] = new JsonObject { ["Name"] = SecretSpec.TemplateDriver };
        return spec;
    }
}
