using System.Globalization;

namespace Cluster.Compose.Reading;

/// <summary>Parsers for scalar types that many keys share. Null means absent or invalid.</summary>
internal static class FieldValues
{
    public static bool? Flag(this Field field) => field.Parse<bool>(text => text.ToLowerInvariant() switch
    {
        "true" or "yes" or "on" => true,
        "false" or "no" or "off" => false,
        _ => ClusterError.Invalid($"'{text}' is not allowed: true or false"),
    });

    public static int? Number(this Field field, int least = 0, int most = int.MaxValue) => field.Parse<int>(text =>
        int.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out int number) && number >= least && number <= most
            ? number
            : ClusterError.Invalid(
                $"'{text}' is not {(most == int.MaxValue ? $"a whole number from {least}" : $"a whole number from {least} to {most}")}"));

    public static double? Ratio(this Field field) => field.Parse<double>(text =>
        double.TryParse(text, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out double ratio) && ratio is >= 0 and <= 1
            ? ratio
            : ClusterError.Invalid($"'{text}' is not a fraction: 0 to 1, such as 0.2"));

    public static TimeSpan? Duration(this Field field) => field.Parse(GoDuration.Parse);

    public static long? Bytes(this Field field) => field.Parse(ByteSize.Parse);

    /// <summary>
    /// Parses permission bits. YAML reads a number without a leading zero as decimal, but a user who writes 440 never
    /// means that.
    /// </summary>
    public static int? FileMode(this Field field) => field.Parse<int>(text =>
    {
        string digits = text.StartsWith("0o", StringComparison.Ordinal) ? text[2..] : text.StartsWith('0') ? text : "";
        bool isOctal = digits.Length is > 0 and <= 5 && digits.All(c => c is >= '0' and <= '7') && Convert.ToInt32(digits, 8) <= 0xFFF;
        return isOctal
            ? Convert.ToInt32(digits, 8)
            : ClusterError.Invalid($"'{text}' is not a file mode: write it in octal digits with a leading zero, such as 0440");
    });

    /// <summary>One of a few words. An empty text counts as absent.</summary>
    public static T? Choice<T>(this Field field, params (string Word, T Value)[] allowed)
        where T : struct => field.UnlessEmpty().Parse<T>(text =>
    {
        foreach ((string word, T value) in allowed)
            if (word == text) return value;
        return ClusterError.Invalid($"'{text}' is not allowed: {string.Join(", ", allowed.Select(choice => choice.Word))}");
    });

    /// <summary>Parses a map of strings, or a list of <c>key=value</c>.</summary>
    public static Labels Pairs(this Field field)
    {
        if (!field.IsList) return Labels.From(field.Named().Select(entry => KeyValuePair.Create(entry.Name, entry.Value.Text() ?? "")));
        Labels labels = Labels.Empty;
        foreach (Field item in field.Items())
        {
            if (item.Text() is not { } text) continue;
            int equals = text.IndexOf('=', StringComparison.Ordinal);
            if (equals == 0 || text.Length == 0) item.Error($"'{text}' has no key: write key=value");
            else labels = labels.With(equals < 0 ? text : text[..equals], equals < 0 ? "" : text[(equals + 1)..]);
        }

        return labels;
    }
}
