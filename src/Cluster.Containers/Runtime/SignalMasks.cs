using System.Globalization;

namespace Cluster.Containers.Runtime;

/// <summary>
/// What a process does with signals. The kernel drops a signal for a container's first process unless that catches or
/// blocks it, so a program that is still starting would miss its stop signal, and run on until it is killed.
/// </summary>
internal readonly record struct SignalMasks(ulong Caught, ulong Blocked)
{
    /// <summary>Returns null if the process is gone.</summary>
    public static SignalMasks? Read(uint pid)
    {
        try
        {
            string[] status = File.ReadAllLines($"/proc/{pid}/status");
            return new SignalMasks(Find(status, "SigCgt:"), Find(status, "SigBlk:"));
        }
        catch (IOException)
        {
            return null;
        }
    }

    public bool Catches(uint signal) => Has(Caught, signal);

    public bool MayMiss(uint signal) => !Has(Caught | Blocked, signal);

    private static bool Has(ulong mask, uint signal) => ((mask >> (int)(signal - 1)) & 1) != 0;

    private static ulong Find(string[] status, string field) =>
        Array.Find(status, line => line.StartsWith(field, StringComparison.Ordinal)) is { } found
            ? ulong.Parse(found.AsSpan(field.Length), NumberStyles.HexNumber, CultureInfo.InvariantCulture)
            : 0;
}
