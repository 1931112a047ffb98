using System.Globalization;
using Cluster.Model.Specs;
using Cluster.Model.Time;

namespace Cluster.Client.Output;

/// <summary>Times, sizes and ids as Docker prints them (docker/go-units).</summary>
internal static class HumanText
{
    public const int ShortIdLength = 12;

    public static string Ago(ClusterTime then, TimeProvider time)
    {
        if (then.IsNone) return "";
        TimeSpan age = ClusterTime.FromUtc(time.GetUtcNow()) - then;
        return $"{DurationText.Of(age < TimeSpan.Zero ? TimeSpan.Zero : age)} ago";
    }

    /// <summary>Decimal units with three digits, as Docker prints sizes of images: <c>1.42MB</c>.</summary>
    public static string DecimalSize(long bytes)
    {
        string[] units = ["B", "kB", "MB", "GB", "TB", "PB"];
        double size = bytes;
        int unit = 0;
        while (size >= 1000 && unit < units.Length - 1)
        {
            size /= 1000;
            unit++;
        }

        return size.ToString("G3", CultureInfo.InvariantCulture) + units[unit];
    }

    /// <summary>Formats a fraction as a percentage with one decimal; 1 is 100 %.</summary>
    public static string Percent(double part) => string.Create(CultureInfo.InvariantCulture, $"{100 * part:0.0}%");

    /// <summary>Formats an image for lists: with its tag, or with its digest if it has no tag.</summary>
    public static string ImageName(string image)
    {
        int digest = image.IndexOf('@', StringComparison.Ordinal);
        return digest > 0 && image.LastIndexOf(':', digest) > image.LastIndexOf('/', digest) ? image[..digest] : image;
    }

    public static string ShortId(string id) => id.Length <= ShortIdLength ? id : id[..ShortIdLength];

    /// <summary>Formats labels for lists: <c>a=1,b=2</c>.</summary>
    public static string Labels(Labels labels) => string.Join(',', labels.Items.Select(static label => $"{label.Key}={label.Value}"));

    /// <summary>Formats a time to the minute: <c>2026-12-23 03:00 UTC</c>.</summary>
    public static string Minute(ClusterTime time) => time.ToUtc().ToString("yyyy-MM-dd HH:mm 'UTC'", CultureInfo.InvariantCulture);

    public static string Rfc3339(ClusterTime time) => time.IsNone ? "" : time.ToString();
}
