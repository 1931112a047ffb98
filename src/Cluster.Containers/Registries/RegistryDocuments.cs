using System.Text.Json.Serialization;

namespace Cluster.Containers.Registries;

/// <summary>A registry's error response, with only the fields that are read.</summary>
internal sealed record ErrorsDocument
{
    public IReadOnlyList<ErrorDocument>? Errors { get; init; }

    /// <summary>Token servers use this field or one of the following instead.</summary>
    public string? Details { get; init; }

    public string? Message { get; init; }

    [JsonPropertyName("error_description")]
    public string? ErrorDescription { get; init; }

    public string? Error { get; init; }

    public string? Text() => Errors is [{ } first, ..] ? first.Message ?? first.Code : Details ?? Message ?? ErrorDescription ?? Error;
}

internal sealed record ErrorDocument
{
    public string? Code { get; init; }

    public string? Message { get; init; }
}

/// <summary>A token response. Servers send the token as <c>token</c>, as <c>access_token</c>, or both.</summary>
internal sealed record TokenDocument
{
    public string? Token { get; init; }

    [JsonPropertyName("access_token")]
    public string? AccessToken { get; init; }

    [JsonPropertyName("expires_in")]
    public int ExpiresIn { get; init; }
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(ErrorsDocument))]
[JsonSerializable(typeof(TokenDocument))]
internal sealed partial class RegistryDocumentsContext : JsonSerializerContext;
