namespace Cluster.DockerApi.Containers;

/// <summary>Converts file modes to Go's format (https://pkg.go.dev/io/fs#FileMode), which Docker's API uses.</summary>
internal static class GoFileMode
{
    private const uint Permissions = 0x1FF, Type = 0xF000, SetUser = 0x800, SetGroup = 0x400, Sticky = 0x200;

    /// <param name="mode">The mode from stat(2).</param>
    public static uint Of(uint mode) => (mode & Permissions) | ((mode & Type) switch
    {
        0x4000 => 1u << 31,
        0xA000 => 1u << 27,
        0x6000 => 1u << 26,
        0x2000 => (1u << 26) | (1u << 21),
        0x1000 => 1u << 25,
        0xC000 => 1u << 24,
        _ => 0,
    }) | If(mode & SetUser, 23) | If(mode & SetGroup, 22) | If(mode & Sticky, 20);

    private static uint If(uint bit, int place) => bit == 0 ? 0 : 1u << place;
}
