using System.Runtime.InteropServices;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Network;

/// <summary>The commands of bpf(2). Each takes a <c>union bpf_attr</c>, which is written here in words of 64 bits.</summary>
internal static unsafe partial class Interop
{
    private enum BpfCommand
    {
        CreateMap = 0,
        Find = 1,
        Update = 2,
        Delete = 3,
        LoadProgram = 5,
        OpenMap = 14,
        Describe = 15,
        ReadBatch = 24,
    }

    public static SafeFileHandle CreateBpfMap(int type, int keyBytes, int valueBytes, int capacity, int flags) =>
        Opened(CallBpf(BpfCommand.CreateMap, Pair(type, keyBytes), Pair(valueBytes, capacity), flags), "create a BPF map");

    public static SafeFileHandle OpenBpfMap(int id) => Opened(CallBpf(BpfCommand.OpenMap, id), $"open the BPF map {id}");

    public static int IdOfBpfMap(SafeFileHandle map)
    {
        int* typeAndId = stackalloc int[2] { 0, 0 };
        return CallBpf(BpfCommand.Describe, Pair((int)map.DangerousGetHandle(), 2 * sizeof(int)), (long)typeAndId) == 0
            ? typeAndId[1] : throw Failure("describe a BPF map");
    }

    public static T? FindInBpfMap<T>(SafeFileHandle map, T key) where T : unmanaged
    {
        T value = default;
        if (CallBpf(BpfCommand.Find, map.DangerousGetHandle(), (long)&key, (long)&value) == 0) return value;
        return Marshal.GetLastPInvokeError() == NetlinkException.NoSuchFile ? null : throw Failure("read a BPF map");
    }

    /// <summary>Reads a hash table bucket by bucket. A walk from key to key would start anew whenever a program deletes its key.</summary>
    public static List<(T Key, T Value)> ListBpfMap<T>(SafeFileHandle map) where T : unmanaged
    {
        const int batch = 256, countWord = 4;
        T* keys = stackalloc T[batch];
        T* values = stackalloc T[batch];
        long bucket = 0;
        long[] request = [(long)&bucket, (long)&bucket, (long)keys, (long)values, 0];
        List<(T, T)> rows = [];
        for (bool isLast = false; !isLast;)
        {
            request[countWord] = Pair(batch, (int)map.DangerousGetHandle());
            isLast = CallBpf(BpfCommand.ReadBatch, request.AsSpan()) < 0;
            if (isLast && Marshal.GetLastPInvokeError() != NetlinkException.NoSuchFile) throw Failure("list a BPF map");
            for (int row = 0; row < (int)request[countWord]; row++) rows.Add((keys[row], values[row]));
        }

        return rows;
    }

    public static void SetInBpfMap<T>(SafeFileHandle map, T key, T value) where T : unmanaged
    {
        if (CallBpf(BpfCommand.Update, map.DangerousGetHandle(), (long)&key, (long)&value) < 0) throw Failure("write to a BPF map");
    }

    /// <summary>Succeeds if there is nothing to remove.</summary>
    public static void DeleteInBpfMap<T>(SafeFileHandle map, T key) where T : unmanaged
    {
        if (CallBpf(BpfCommand.Delete, map.DangerousGetHandle(), (long)&key) < 0 && Marshal.GetLastPInvokeError() != NetlinkException.NoSuchFile)
            throw Failure("delete from a BPF map");
    }

    /// <summary>Loads a program for traffic control. A refusal quotes the kernel's verifier.</summary>
    public static SafeFileHandle LoadBpfProgram(ReadOnlySpan<long> instructions)
    {
        const int classifier = 3, onlySummary = 4, logBytes = 4096;
        byte* log = stackalloc byte[logBytes];
        byte license = 0;
        fixed (long* code = instructions)
        {
            long file;
            do
            {
                file = CallBpf(
                    BpfCommand.LoadProgram, Pair(classifier, instructions.Length), (long)code, (long)&license,
                    Pair(onlySummary, logBytes), (long)log);
            }
            while (file < 0 && Marshal.GetLastPInvokeError() == NetlinkException.TryAgain); // a signal interrupts the verifier

            string reason = Encoding.UTF8.GetString(MemoryMarshal.CreateReadOnlySpanFromNullTerminated(log)).Split('\n')[0];
            return Opened(file, reason.Length == 0 ? "load a BPF program" : $"load a BPF program ({reason})");
        }
    }

    private static long Pair(int first, int second) => (long)second << 32 | (uint)first;

    private static SafeFileHandle Opened(long file, string operation) => file >= 0 ? new((nint)file, ownsHandle: true) : throw Failure(operation);

    private static long CallBpf(BpfCommand command, params Span<long> words) =>
        bpf(RuntimeInformation.ProcessArchitecture == Architecture.X64 ? 321 : 280, (long)command, words, words.Length * sizeof(long));

    [LibraryImport("libc", EntryPoint = "syscall", SetLastError = true)]
    private static partial long bpf(long number, long command, Span<long> attributes, long bytes);
}
