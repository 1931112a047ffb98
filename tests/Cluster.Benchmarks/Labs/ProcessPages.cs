using System.Globalization;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using static System.FormattableString;

namespace Cluster.Benchmarks.Labs;

/// <summary>A page of a file or of shared memory, the same in every process that maps it.</summary>
internal readonly record struct FilePage(string Device, string Inode, long Index);

/// <summary>The resident memory of one process. See proc_pid_smaps(5) and proc_pid_pagemap(5).</summary>
/// <param name="Program">The name of the process.</param>
/// <param name="AnonymousBytes">The PSS of its anonymous memory.</param>
/// <param name="FilePages">All other resident pages.</param>
/// <param name="KernelPssBytes">Its whole PSS, in which pages are divided among all processes of this machine.</param>
internal sealed record ProcessPages(string Program, long AnonymousBytes, List<FilePage> FilePages, long KernelPssBytes)
{
    private const ulong PagePresent = 1UL << 63;
    private const ulong PageOfFile = 1UL << 61;

    public static ProcessPages Read(int process)
    {
        string directory = Invariant($"/proc/{process}");
        string[] totals = File.ReadAllLines($"{directory}/smaps_rollup");
        using SafeFileHandle pageMap = File.OpenHandle($"{directory}/pagemap");
        return new ProcessPages(
            Program: File.ReadAllText($"{directory}/comm").Trim(),
            AnonymousBytes: Bytes(totals, "Pss_Anon:"),
            FilePages: [.. File.ReadLines($"{directory}/maps").SelectMany(mapping => FilePagesOf(mapping, pageMap))],
            KernelPssBytes: Bytes(totals, "Pss:")
        );
    }

    /// <param name="mapping">A line such as "55d0a000-55d0c000 r-xp 00002000 fe:00 1234 /usr/bin/containerd".</param>
    /// <param name="pageMap">Has 64 bits for each page of the address space.</param>
    private static IEnumerable<FilePage> FilePagesOf(string mapping, SafeFileHandle pageMap)
    {
        string[] fields = mapping.Split(' ');
        string device = fields[3];
        string inode = fields[4];
        if (inode == "0")
        {
            yield break;
        }

        string[] range = fields[0].Split('-');
        long firstPage = PageNumber(range[0]);
        long firstPageInFile = PageNumber(fields[2]);
        ulong[] entries = new ulong[PageNumber(range[1]) - firstPage];
        RandomAccess.Read(pageMap, MemoryMarshal.AsBytes(entries.AsSpan()), firstPage * sizeof(ulong));
        for (int page = 0; page < entries.Length; page++)
        {
            // A page of a private mapping becomes anonymous when it is written.
            if ((entries[page] & (PagePresent | PageOfFile)) == (PagePresent | PageOfFile))
            {
                yield return new FilePage(device, inode, firstPageInFile + page);
            }
        }
    }

    private static long PageNumber(string hexadecimalAddress) =>
        long.Parse(hexadecimalAddress, NumberStyles.HexNumber, CultureInfo.InvariantCulture)
        / Environment.SystemPageSize;

    private static long Bytes(string[] totals, string field)
    {
        string line = totals.Single(line => line.StartsWith(field, StringComparison.Ordinal));
        string kilobytes = line.Split(' ')[^2];
        return long.Parse(kilobytes, CultureInfo.InvariantCulture) * 1024;
    }
}
