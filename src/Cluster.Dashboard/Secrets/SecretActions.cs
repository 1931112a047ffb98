using System.Text;
using System.Text.Unicode;
using Cluster.Api.V1;
using Cluster.Model.Objects;
using Cluster.Model.Validation;
using Google.Protobuf;
using SecretKind = Cluster.Model.States.SecretKind;
using SecretSpec = Cluster.Model.Specs.SecretSpec;

namespace Cluster.Dashboard.Secrets;

/// <summary>Creates, updates and removes secrets and configs. The page sends contents as Base64.</summary>
internal static class SecretActions
{
    private const string NameField = "name";
    private const string ContentField = "content";

    public static async Task<JsonNode> CreateAsync(ClusterConnection daemon, JsonObject given, CancellationToken ct)
    {
        SecretSpec spec = new()
        {
            Kind = KindOf(given),
            Name = PageActions.Get(given, NameField),
            Content = [.. ContentOf(given)],
        };
        if (SecretSpecValidator.Validate(spec) is { } error)
        {
            throw new PageError(error.Message);
        }

        await daemon.ChangeAsync(
            id => daemon.Control.CreateFileAsync(new() { RequestId = id, Spec = spec.ToProto() }, daemon.Soon(ct)),
            ct
        );
        return new JsonObject();
    }

    /// <summary>Replaces the content, unless that has changed since the page read its revision.</summary>
    public static Task<JsonNode> UpdateAsync(ClusterConnection daemon, JsonObject given, CancellationToken ct)
    {
        SecretKind kind = KindOf(given);
        string name = PageActions.Get(given, NameField);
        ByteString content = ByteString.CopyFrom(ContentOf(given));
        return NewestVersion.ChangeAsync<JsonNode>(async () =>
        {
            SecretRecord file = await daemon.GetFileAsync(kind, name, ct);
            if (!JsonNode.DeepEquals(given["revision"], file.Revision))
            {
                throw new PageError($"another user has changed {name}: close the form and open it again");
            }

            UpdateFileRequest request = new()
            {
                Kind = kind.ToProto(),
                FileId = file.Id.ToString(),
                Version = file.Meta.Version,
                Labels = { file.Labels.Items },
                Content = content,
            };
            await daemon.ChangeAsync(
                id => daemon.Control.UpdateFileAsync(new(request) { RequestId = id }, daemon.Soon(ct)),
                ct
            );
            return new JsonObject();
        });
    }

    public static async Task<JsonNode> RemoveAsync(ClusterConnection daemon, JsonObject given, CancellationToken ct)
    {
        RemoveFileRequest request = new() { Kind = KindOf(given).ToProto(), FileId = PageActions.Get(given, "id") };
        await daemon.ChangeAsync(
            id => daemon.Control.RemoveFileAsync(new(request) { RequestId = id }, daemon.Soon(ct)),
            ct
        );
        return new JsonObject();
    }

    /// <summary>Returns a config's revision, and its text if a text field would keep that unchanged.</summary>
    public static async Task<JsonNode> ReadConfigAsync(ClusterConnection daemon, string name, CancellationToken ct)
    {
        SecretRecord config = await daemon.GetFileAsync(SecretKind.Config, name, ct);
        return new JsonObject { ["revision"] = config.Revision, ["text"] = EditableText(config.Content.AsSpan()) };
    }

    /// <summary>Browsers remove carriage returns from text fields.</summary>
    private static string? EditableText(ReadOnlySpan<byte> content) =>
        Utf8.IsValid(content) && !content.ContainsAny("\r\0"u8) ? Encoding.UTF8.GetString(content) : null;

    private static SecretKind KindOf(JsonObject given) =>
        PageActions.Get(given, "kind") switch
        {
            "secret" => SecretKind.Secret,
            "config" => SecretKind.Config,
            var other => throw new PageError($"unknown kind '{other}': use secret or config"),
        };

    private static byte[] ContentOf(JsonObject given)
    {
        string? encoded = PageActions.TextOf(given, ContentField);
        if (encoded is null)
        {
            throw new PageError("enter the content, or choose a file that is not empty", ContentField);
        }

        try
        {
            return Convert.FromBase64String(encoded);
        }
        catch (FormatException)
        {
            throw new PageError("the page did not send the content as Base64: reload it");
        }
    }
}
