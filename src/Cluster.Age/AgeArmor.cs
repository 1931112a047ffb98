using System.Text;

namespace Cluster.Age;

/// <summary>
/// Reads the text form that <c>age --armor</c> writes: lines of Base64 between two markers. Mail programs and password
/// stores add white space, which is skipped. The encryption detects every other change.
/// </summary>
public sealed class AgeArmor(Stream file) : Stream
{
    private const string Begin = "-----BEGIN AGE ENCRYPTED FILE-----";
    private const int GroupCharacters = 4096;

    private readonly StreamReader _text = new(file, Encoding.UTF8);
    private readonly char[] _characters = new char[GroupCharacters];
    private readonly byte[] _bytes = new byte[GroupCharacters];
    private int _at, _end;
    private bool _hasBegun, _hasEnded;

    public override bool CanRead => true;

    public override bool CanSeek => false;

    public override bool CanWrite => false;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    public static bool IsBeginning(ReadOnlySpan<byte> bytes) =>
        Encoding.UTF8.GetString(bytes).TrimStart('\uFEFF').TrimStart().StartsWith(Begin, StringComparison.Ordinal);

    public override int Read(Span<byte> buffer)
    {
        if (_at == _end && !_hasEnded) ReadGroup();
        int count = Math.Min(buffer.Length, _end - _at);
        _bytes.AsSpan(_at, count).CopyTo(buffer);
        _at += count;
        return count;
    }

    public override int Read(byte[] buffer, int offset, int count) => Read(buffer.AsSpan(offset, count));

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override void Flush()
    {
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing) _text.Dispose();
        base.Dispose(disposing);
    }

    private void ReadGroup()
    {
        if (!_hasBegun)
        {
            foreach (char _ in Begin.Where(static character => character != ' ')) Next();
            _hasBegun = true;
        }

        int count = 0;
        while (count < _characters.Length && !_hasEnded)
        {
            char character = Next();
            if (character == '-') _hasEnded = true; // the end marker: Base64 has no dash
            else _characters[count++] = character;
        }

        _at = 0;
        if (!Convert.TryFromBase64Chars(_characters.AsSpan(0, count), _bytes, out _end))
            throw new AgeException("its armored text is damaged");
    }

    private char Next()
    {
        int next;
        do next = _text.Read();
        while (next >= 0 && char.IsWhiteSpace((char)next));
        return next >= 0 ? (char)next : throw new AgeException("it is truncated");
    }
}
