using System.Diagnostics.CodeAnalysis;

namespace Cluster.Model.Ids;

/// <summary>
/// 128-bit numbers as 25 lower-case base-36 digits, the format of Swarm's ids and token secrets. Fixed width, so that
/// numeric order is ordinal order of the text.
/// </summary>
public static class Base36
{
    /// <summary>The number of digits needed for 128 bits.</summary>
    public const int Digits128 = 25;

    private const string Alphabet = "0123456789abcdefghijklmnopqrstuvwxyz";

    /// <summary>36^12: the most digits whose value fits into 64 bits, so that most of the arithmetic is on machine words.</summary>
    private const ulong Chunk = 4_738_381_338_321_616_896;

    private const int ChunkDigits = 12;

    /// <summary>The first digit of 2^128 - 1.</summary>
    private const ulong MaxFirstDigit = 15;

    private static readonly UInt128 ChunkSquared = (UInt128)Chunk * Chunk;

    /// <summary>The value of each ASCII character, or -1. Comparisons would be mispredicted for every third digit of a random id.</summary>
    private static readonly sbyte[] Values = [.. Enumerable.Range(0, 128).Select(static c => (sbyte)Alphabet.IndexOf((char)c))];

    public static string Format(UInt128 value) => string.Create(Digits128, value, static (digits, v) => Format(v, digits));

    /// <summary>Writes 25 characters. It divides in words of 32 bits, for which the processor has instructions.</summary>
    private static void Format(UInt128 v, Span<char> digits)
    {
        const int groupDigits = 6;
        const ulong group = 2_176_782_336; // 36^6
        Span<uint> words = [(uint)(v >> 96), (uint)(v >> 64), (uint)(v >> 32), (uint)v];
        for (int end = Digits128; end > 1; end -= groupDigits)
        {
            ulong rest = 0;
            foreach (ref uint word in words)
            {
                (ulong quotient, rest) = Math.DivRem(rest << 32 | word, group);
                word = (uint)quotient;
            }

            FormatChunk(rest, digits[(end - groupDigits)..end]);
        }

        digits[0] = Alphabet[(int)words[^1]];
    }

    /// <summary>Parses exactly 25 digits. Rejects upper case, other lengths and values of 2^128 or more.</summary>
    public static bool TryParse([NotNullWhen(true)] string? text, out UInt128 value)
    {
        value = UInt128.Zero;
        if (text is null || text.Length != Digits128) return false;
        if (!TryParseChunk(text.AsSpan(0, 1), out ulong high)
            || !TryParseChunk(text.AsSpan(1, ChunkDigits), out ulong middle)
            || !TryParseChunk(text.AsSpan(1 + ChunkDigits), out ulong low))
            return false;

        if (high > MaxFirstDigit) return false;
        UInt128 upper = high * ChunkSquared, lower = (UInt128)middle * Chunk + low;
        if (lower > UInt128.MaxValue - upper) return false;
        value = upper + lower;
        return true;
    }

    private static void FormatChunk(ulong value, Span<char> digits)
    {
        for (int i = digits.Length - 1; i >= 0; i--)
        {
            (value, ulong digit) = Math.DivRem(value, 36);
            digits[i] = Alphabet[(int)digit];
        }
    }

    private static bool TryParseChunk(ReadOnlySpan<char> digits, out ulong value)
    {
        (value, ulong sum, sbyte[] values) = (0, 0, Values);
        foreach (char c in digits)
        {
            int digit = c < values.Length ? values[c] : -1;
            if (digit < 0) return false;
            sum = sum * 36 + (ulong)digit;
        }

        value = sum;
        return true;
    }
}
