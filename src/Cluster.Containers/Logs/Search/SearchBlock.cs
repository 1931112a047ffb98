using System.Numerics;
using System.Runtime.InteropServices;
using System.Text;
using Cluster.Model.Logs;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Containers.Logs.Search;

/// <summary>
/// The one buffer of a search, which all its logs share. It finds the filter's required literals in a whole block of
/// records at once, with vector instructions. A hit may be false, such as in a record's header; no true one is missed.
/// </summary>
internal sealed class SearchBlock
{
    /// <summary>Holds several of the largest records, stays in the CPU's cache, and is a multiple of any vector.</summary>
    private const int Bytes = 64 * 1024;

    /// <summary>Upper and lower case differ in this bit. Setting it in other bytes only adds false hits.</summary>
    private const byte CaseBit = 0x20;

    private readonly byte[] _data = new byte[Bytes];
    private readonly byte[]? _folded;
    private readonly byte[][] _literals;
    private readonly int[] _hits;
    private int _length;

    public SearchBlock(RequiredLiterals? required)
    {
        _literals = required is null ? [] : [.. required.AnyOf.Select(static text => Encoding.UTF8.GetBytes(text))];
        _hits = new int[_literals.Length];
        if (required is { IgnoresCase: true })
        {
            _folded = new byte[Bytes];
            _literals =
            [
                .. _literals.Select(static literal => literal.Select(static one => (byte)(one | CaseBit)).ToArray()),
            ];
        }
    }

    /// <summary>Returns the block, which is valid until the next call.</summary>
    public ReadOnlySpan<byte> Read(SafeFileHandle file, long offset)
    {
        _length = RandomAccess.Read(file, _data, offset);
        Array.Fill(_hits, -1);
        if (_folded is not null)
        {
            Fold(_folded);
        }

        return _data.AsSpan(0, _length);
    }

    /// <summary>
    /// Returns the first offset from this one on at which a line may match, or the length of the block. The argument
    /// must not decrease within a block.
    /// </summary>
    public int NextHit(int from)
    {
        if (_literals.Length == 0)
        {
            return from;
        }

        ReadOnlySpan<byte> rest = (_folded ?? _data).AsSpan(from, _length - from);
        int first = _length;
        for (int i = 0; i < _literals.Length; i++)
        {
            if (_hits[i] < from)
            {
                int found = rest.IndexOf(_literals[i]);
                _hits[i] = found < 0 ? _length : from + found;
            }

            first = Math.Min(first, _hits[i]);
        }

        return first;
    }

    private void Fold(byte[] folded)
    {
        ReadOnlySpan<Vector<byte>> source = MemoryMarshal.Cast<byte, Vector<byte>>(_data.AsSpan());
        Span<Vector<byte>> target = MemoryMarshal.Cast<byte, Vector<byte>>(folded.AsSpan());
        Vector<byte> bit = new(CaseBit);
        int vectors = (_length + Vector<byte>.Count - 1) / Vector<byte>.Count;
        for (int i = 0; i < vectors; i++)
        {
            target[i] = source[i] | bit;
        }
    }
}
