namespace Cluster.Model.Parsing;

/// <summary>
/// Parses the values of <c>--network</c>: a network name, or the long form <c>name=backend,alias=db,alias=database</c>.
/// The caller handles the special names <c>host</c>, <c>none</c> and <c>bridge</c>.
/// </summary>
public static class NetworkAttachmentSyntax
{
    public static Result<NetworkAttachment> Parse(string text)
    {
        if (!text.Contains('=', StringComparison.Ordinal) && !text.Contains(',', StringComparison.Ordinal)) return Named(text.Trim(), [], text);
        Result<IReadOnlyList<(string Key, string? Value)>> fields = KeyValueFields.Parse(text);
        if (fields.Error is { } badFields) return badFields;
        string name = "";
        List<string> aliases = [];
        Addresses.NetworkAddress address = default;
        foreach ((string key, string? value) in fields.Value)
        {
            switch (key)
            {
                case "name":
                    name = value ?? "";
                    break;
                case "alias":
                    aliases.Add(value ?? "");
                    break;
                case "ip":
                    if (Addresses.NetworkAddress.TryParse(value, out address) && address.IsV4) break;
                    return ClusterError.Invalid($"network '{text}': ip '{value}' is not an IPv4 address, such as 10.0.1.5");
                case "driver-opt":
                    return ClusterError.Unsupported(
                        $"network '{text}': driver-opt is not needed: networks have one driver, whose options apply to the whole network "
                            + "('cluster network create --opt'); you can use name, alias and ip");
                default:
                    return ClusterError.Invalid($"network '{text}': unknown option '{key}'; you can use name, alias and ip");
            }
        }

        Result<NetworkAttachment> named = Named(name, aliases.ToValueList(), text);
        return named.IsOk ? named.Value with { Address = address } : named;
    }

    private static Result<NetworkAttachment> Named(string name, ValueList<string> aliases, string text) => name.Length > 0
        ? new NetworkAttachment(name, default, aliases)
        : ClusterError.Invalid($"network '{text}' has no name: write it alone, or name=NAME,alias=OTHER-NAME");
}
