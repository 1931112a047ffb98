namespace Cluster.Api.Calls;

/// <summary>The parts of a file's mode, as in stat(2).</summary>
public static class FileTypes
{
    public const uint TypeMask = 0xF000;
    public const uint PermissionMask = 0x0FFF;

    public const uint Fifo = 0x1000;
    public const uint CharacterDevice = 0x2000;
    public const uint Directory = 0x4000;
    public const uint BlockDevice = 0x6000;
    public const uint Regular = 0x8000;
    public const uint SymbolicLink = 0xA000;
    public const uint Socket = 0xC000;
}
