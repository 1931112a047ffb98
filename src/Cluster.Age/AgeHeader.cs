using System.Security.Cryptography;
using System.Text;

namespace Cluster.Age;

/// <summary>
/// The text header of an age file: its recipients, and a MAC over them under the file key. The format is described at
/// https://age-encryption.org/v1.
/// </summary>
public sealed class AgeHeader
{
    public const int FileKeyBytes = 16;

    private const string Version = "age-encryption.org/v1";
    private const string StanzaMark = "-> ";
    private const string EndMark = "---";
    private const int LineLength = 64;
    private const int MaxBytes = 64 << 10;

    private readonly List<AgeStanza> _stanzas = [];
    private readonly StringBuilder _text = new();
    private byte[] _checksum = [];

    private AgeHeader()
    {
    }

    public static AgeException Damaged => new("its header is damaged");

    public bool HasPassphrase => _stanzas[0].Kind == Passphrase.Kind;

    public int Recipients => _stanzas.Count;

    /// <summary>Whether these bytes begin an age file of any version.</summary>
    public static bool IsBeginning(ReadOnlySpan<byte> bytes) => bytes.StartsWith("age-encryption.org/"u8);

    /// <returns>The new file key.</returns>
    public static byte[] Write(Stream file, IEnumerable<IAgeRecipient> recipients)
    {
        byte[] fileKey = RandomNumberGenerator.GetBytes(FileKeyBytes);
        StringBuilder text = new($"{Version}\n");
        foreach (AgeStanza stanza in recipients.Select(recipient => recipient.Wrap(fileKey)))
            text.Append(StanzaMark).AppendJoin(' ', stanza.Arguments).Append('\n').Append(RawBase64.Encode(stanza.Body)).Append('\n');
        text.Append(EndMark);
        file.Write(Encoding.ASCII.GetBytes($"{text} {RawBase64.Encode(Checksum(fileKey, text))}\n"));
        return fileKey;
    }

    /// <summary>Reads the header, and leaves the stream positioned after it.</summary>
    public static AgeHeader Read(Stream file)
    {
        AgeHeader header = new();
        if (header.Line(file) != Version) throw new AgeException($"its version is not {Version}");
        string line = header.Line(file);
        for (; line.StartsWith(StanzaMark, StringComparison.Ordinal); line = header.Line(file))
        {
            string[] arguments = line[StanzaMark.Length..].Split(' ');
            if (arguments.Any(argument => argument.Length == 0 || argument.Any(c => c is < '!' or > '~'))) throw Damaged;
            header._stanzas.Add(new AgeStanza(arguments, header.Body(file)));
        }

        if (!line.StartsWith($"{EndMark} ", StringComparison.Ordinal) || header._stanzas.Count == 0) throw Damaged;

        // A passphrase must be the only recipient, so that its holder knows that the file comes from another holder.
        if (header._stanzas.Count > 1 && header._stanzas.Any(stanza => stanza.Kind == Passphrase.Kind)) throw Damaged;
        header._checksum = RawBase64.Decode(line[(EndMark.Length + 1)..]) ?? throw Damaged;
        header._text.Length -= line.Length + 1 - EndMark.Length;
        return header;
    }

    /// <returns>The file key, or null if none of the identities can open the file.</returns>
    public byte[]? Open(IEnumerable<IAgeIdentity> identities)
    {
        byte[]? fileKey = identities.SelectMany(_ => _stanzas, (identity, stanza) => identity.Unwrap(stanza)).FirstOrDefault(key => key is not null);
        if (fileKey is not null && !CryptographicOperations.FixedTimeEquals(Checksum(fileKey, _text), _checksum)) throw Damaged;
        return fileKey;
    }

    /// <summary>Reads full-length lines up to a shorter one, which may be empty.</summary>
    private byte[] Body(Stream file)
    {
        StringBuilder body = new();
        string line;
        do
        {
            line = Line(file);
            if (line.Length > LineLength) throw Damaged;
            body.Append(line);
        }
        while (line.Length == LineLength);
        return RawBase64.Decode(body.ToString()) ?? throw Damaged;
    }

    private string Line(Stream file)
    {
        int start = _text.Length;
        for (int next; (next = file.ReadByte()) != '\n';)
        {
            if (next < 0) throw new AgeException("it is truncated");
            if (_text.Length >= MaxBytes) throw Damaged;
            _text.Append((char)next);
        }

        string line = _text.ToString(start, _text.Length - start);
        _text.Append('\n');
        return line;
    }

    private static byte[] Checksum(byte[] fileKey, StringBuilder text)
    {
        byte[] key = HKDF.DeriveKey(HashAlgorithmName.SHA256, fileKey, 32, [], "header"u8.ToArray());
        return HMACSHA256.HashData(key, Encoding.Latin1.GetBytes(text.ToString()));
    }
}
