using System.Buffers;

namespace Cluster.Model.Logs;

/// <summary>
/// Filters the lines of one stream, of which long ones come in parts: it holds the parts back until the whole line is
/// known to match. A huge line is matched piece by piece, and passes from its first matching piece on.
/// </summary>
/// <typeparam name="TPart">What the caller keeps of a part.</typeparam>
public sealed class LongLineFilter<TPart>(LogFilter filter)
{
    private const int MaxPieceBytes = 1 << 20;

    private readonly List<TPart> _held = [];
    private ArrayBufferWriter<byte>? _text;
    private bool _restPasses;

    /// <summary>Whether the next part continues a line.</summary>
    public bool IsInLine { get; private set; }

    /// <param name="goesOn">The line continues in the next part.</param>
    /// <param name="passed">Receives the parts that pass.</param>
    public void Add(TPart part, ReadOnlySpan<byte> data, bool goesOn, List<TPart> passed)
    {
        bool isWholeLine = !IsInLine && !goesOn;
        IsInLine = goesOn;
        if (filter.IsEmpty || _restPasses || (isWholeLine && filter.Matches(data)))
        {
            passed.Add(part);
            _restPasses &= goesOn;
        }
        else if (!isWholeLine)
        {
            Hold(part, data, passed);
        }
    }

    private void Hold(TPart part, ReadOnlySpan<byte> data, List<TPart> passed)
    {
        _text ??= new ArrayBufferWriter<byte>();
        _text.Write(data);
        _held.Add(part);
        if (IsInLine && _text.WrittenCount < MaxPieceBytes)
        {
            return;
        }

        if (filter.Matches(_text.WrittenSpan))
        {
            passed.AddRange(_held);
            _restPasses = IsInLine;
        }

        _held.Clear();
        _text = null;
    }
}
