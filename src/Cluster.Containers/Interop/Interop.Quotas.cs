using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Containers;

/// <summary>Calls about project quotas, which limit directory trees. Each takes an open directory.</summary>
internal static partial class Interop
{
    private const long QuotaControl = 443;

    // Q_XGETQUOTA, Q_XSETQLIM and Q_XGETQSTATV, each for PRJQUOTA.
    private const int GetProjectQuota = 0x580302;
    private const int SetProjectLimits = 0x580402;
    private const int GetQuotaState = 0x580802;

    private const nuint GetProjectAttributes = 0x801C581F;
    private const nuint SetProjectAttributes = 0x401C5820;
    private const uint InheritsProject = 0x200;
    private const int QuotaBlockBytes = 512;

    /// <summary>False also if the kernel or the file system has no quotas, and for a caller that may not ask.</summary>
    public static bool EnforcesProjectQuotas(SafeFileHandle directory)
    {
        const ushort projectsEnforced = 0x20;
        QuotaState state = new() { Version = 1 };
        return ControlQuota(directory, GetQuotaState, 0, ref state) && (state.Flags & projectsEnforced) != 0;
    }

    /// <summary>Returns the project that new files in the directory get, or 0.</summary>
    public static uint ProjectOf(SafeFileHandle directory)
    {
        ProjectAttributes attributes = default;
        Control(directory, GetProjectAttributes, ref attributes, "read the project of a directory");
        return (attributes.Flags & InheritsProject) != 0 ? attributes.Project : 0;
    }

    /// <summary>Puts a directory, and all that will be created in it, into a project.</summary>
    public static void SetProject(SafeFileHandle directory, uint project)
    {
        ProjectAttributes attributes = default;
        Control(directory, GetProjectAttributes, ref attributes, "read the project of a directory");
        attributes.Flags |= InheritsProject;
        attributes.Project = project;
        Control(directory, SetProjectAttributes, ref attributes, "set the project of a directory");
    }

    public static (long Bytes, long Files) UsageOfProject(SafeFileHandle directory, uint project)
    {
        DiskQuota quota = default;
        if (ControlQuota(directory, GetProjectQuota, project, ref quota))
        {
            return (quota.UsedBlocks * QuotaBlockBytes, quota.UsedFiles);
        }

        return Marshal.GetLastPInvokeError() == NoSuchFile ? (0, 0) : throw Failure("read a quota");
    }

    /// <summary>Sets the hard limits of a project. Zero means no limit.</summary>
    public static void LimitProject(SafeFileHandle directory, uint project, long bytes, long files)
    {
        const byte projectQuota = 0x2;
        const ushort softAndHardLimits = 0xF;
        DiskQuota quota = new()
        {
            Version = 1,
            Kind = projectQuota,
            Fields = softAndHardLimits,
            Project = project,
            MaxBlocks = bytes / QuotaBlockBytes,
            MaxFiles = files,
        };
        if (!ControlQuota(directory, SetProjectLimits, project, ref quota))
        {
            throw Failure("set a quota");
        }
    }

    private static bool ControlQuota<T>(SafeFileHandle directory, int command, uint project, ref T argument)
        where T : unmanaged
    {
        Span<byte> bytes = MemoryMarshal.AsBytes(new Span<T>(ref argument));
        return quotactl_fd(QuotaControl, directory, command, project, ref bytes[0]) == 0;
    }

    [LibraryImport("libc", EntryPoint = "syscall", SetLastError = true)]
    private static partial long quotactl_fd(long number, SafeFileHandle file, int command, uint id, ref byte argument);

    /// <summary>struct fsxattr.</summary>
    [StructLayout(LayoutKind.Explicit, Size = 28)]
    private struct ProjectAttributes
    {
        [FieldOffset(0)]
        public uint Flags;

        [FieldOffset(12)]
        public uint Project;
    }

    /// <summary>struct fs_quota_statv.</summary>
    [StructLayout(LayoutKind.Explicit, Size = 160)]
    private struct QuotaState
    {
        [FieldOffset(0)]
        public byte Version;

        [FieldOffset(2)]
        public ushort Flags;
    }

    /// <summary>struct fs_disk_quota.</summary>
    [StructLayout(LayoutKind.Explicit, Size = 112)]
    private struct DiskQuota
    {
        [FieldOffset(0)]
        public byte Version;

        [FieldOffset(1)]
        public byte Kind;

        [FieldOffset(2)]
        public ushort Fields;

        [FieldOffset(4)]
        public uint Project;

        [FieldOffset(8)]
        public long MaxBlocks;

        [FieldOffset(24)]
        public long MaxFiles;

        [FieldOffset(40)]
        public long UsedBlocks;

        [FieldOffset(48)]
        public long UsedFiles;
    }
}
