using System.Globalization;

namespace Cluster.Model.Parsing;

/// <summary>
/// A rule of the device cgroup, in the kernel's notation: <c>c 188:* rwm</c>. It allows devices that may appear only
/// after the container has started, and creates no files for them.
/// </summary>
/// <param name="Type"><c>c</c> for character devices, <c>b</c> for block devices, or <c>a</c> for all.</param>
/// <param name="Major">Null means any.</param>
/// <param name="Minor">Null means any.</param>
/// <param name="Access">A subset of <c>rwm</c>: read, write, mknod.</param>
public readonly record struct DeviceRule(string Type, long? Major, long? Minor, string Access)
{
    public static Result<DeviceRule> Parse(string text)
    {
        if (text.Split(' ') is not [("a" or "b" or "c") and var type, var numbers, var access] || !IsAccess(access))
        {
            return Wrong(text);
        }

        if (numbers.Split(':') is not [var majorText, var minorText])
        {
            return Wrong(text);
        }

        if (!TryParseNumber(majorText, out long? major) || !TryParseNumber(minorText, out long? minor))
        {
            return Wrong(text);
        }

        return new DeviceRule(type, major, minor, access);
    }

    private static bool IsAccess(string text) =>
        text.Length is > 0 and <= 3 && text.All(static letter => letter is 'r' or 'w' or 'm');

    private static bool TryParseNumber(string text, out long? number)
    {
        number = null;
        if (text == "*")
        {
            return true;
        }

        bool isNumber = int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int value);
        number = value;
        return isNumber;
    }

    private static ClusterError Wrong(string text) =>
        ClusterError.Invalid(
            $"device cgroup rule '{text}' is not allowed: write a, b or c, then MAJOR:MINOR, "
                + "then letters of rwm, such as 'c 188:* rwm'"
        );
}
