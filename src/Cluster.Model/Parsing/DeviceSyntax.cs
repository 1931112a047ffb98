namespace Cluster.Model.Parsing;

/// <summary>A host device mapped into a container.</summary>
/// <param name="Host">The path on the node.</param>
/// <param name="Container">The path in the container.</param>
/// <param name="Access">A subset of <c>rwm</c>: read, write, mknod.</param>
public readonly record struct DeviceMapping(string Host, string Container, string Access);

/// <summary>
/// Parses devices: Docker's <c>/dev/fuse</c> and <c>/dev/sda:/dev/disk:r</c>, or a Container Device Interface (CDI)
/// name such as <c>nvidia.com/gpu=all</c>, which a file on the node defines.
/// </summary>
public static class DeviceSyntax
{
    private const string AllAccess = "rwm";

    public static bool IsNamed(string text) => text.Contains('=', StringComparison.Ordinal);

    public static ClusterError? Validate(string text)
    {
        if (!IsNamed(text)) return Parse(text).Error;
        int slash = text.IndexOf('/', StringComparison.Ordinal), equals = text.IndexOf('=', StringComparison.Ordinal);
        return slash > 0 && equals > slash + 1 && equals < text.Length - 1 && !text.Any(static c => char.IsWhiteSpace(c) || char.IsControl(c))
            ? null
            : ClusterError.Invalid($"device '{text}' is not allowed: name one as VENDOR/CLASS=NAME, such as nvidia.com/gpu=all");
    }

    /// <summary>Parses a device that is not a CDI name.</summary>
    public static Result<DeviceMapping> Parse(string text)
    {
        string[] parts = text.Split(':');
        string access = parts.Length == 3 ? parts[2] : parts.Length == 2 && IsAccess(parts[1]) ? parts[1] : AllAccess;
        string container = parts.Length > 1 && !IsAccess(parts[1]) ? parts[1] : parts[0];
        return parts.Length <= 3 && IsPath(parts[0]) && IsPath(container) && IsAccess(access)
            ? new DeviceMapping(parts[0], container, access)
            : ClusterError.Invalid($"device '{text}' is not allowed: write PATH[:PATH IN THE CONTAINER][:rwm], such as /dev/fuse");
    }

    private static bool IsAccess(string text) => text.Length is > 0 and <= 3 && text.All(static c => AllAccess.Contains(c, StringComparison.Ordinal));

    private static bool IsPath(string text) =>
        text.StartsWith("/dev/", StringComparison.Ordinal) && text.Split('/').Skip(1).All(static part => part is not ("" or "." or ".."));
}
