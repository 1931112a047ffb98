namespace Cluster.DockerApi.Streams;

/// <summary>
/// Watches the input of one terminal for the keys that detach its client. As in Docker, keys that may begin the
/// sequence are held back until a different key follows.
/// </summary>
/// <param name="sequence">The keys. Empty means Ctrl-P Ctrl-Q.</param>
internal sealed class DetachKeys(byte[] sequence)
{
    private const string Control = "ctrl-";
    private const byte Delete = 0x7f;

    /// <summary>The characters of the control codes 0 to 31.</summary>
    private const string ControlCharacters = @"@abcdefghijklmnopqrstuvwxyz[\]^_";

    private readonly byte[] _sequence = sequence.Length > 0 ? sequence : [0x10, 0x11];
    private int _held;

    public bool ArePressed => _held == _sequence.Length;

    /// <summary>The keys that are held back, which belong to the process if the input ends.</summary>
    public byte[] Held => _sequence[.._held];

    /// <summary>Parses keys as Docker writes them, such as <c>ctrl-x,q</c>.</summary>
    /// <param name="field">The name of the field, for errors.</param>
    /// <param name="text">The keys, or an empty string.</param>
    public static byte[] Parse(string field, string text)
    {
        if (text.Length == 0)
        {
            return [];
        }

        List<byte> keys = [];
        foreach (string name in text.Split(','))
        {
            if (CodeOf(name) is not { } code)
            {
                throw ApiException.Invalid(
                    $"{field}: '{name}' is not a key: write single characters, ctrl-a to ctrl-z, "
                        + @"ctrl-@, ctrl-[, ctrl-\, ctrl-], ctrl-^, ctrl-_ or DEL, separated by commas"
                );
            }

            keys.Add(code);
        }

        return [.. keys];
    }

    /// <summary>Returns the bytes to pass on to the process. Input after the sequence is dropped.</summary>
    public byte[] Filter(ReadOnlySpan<byte> typed)
    {
        List<byte> passed = new(typed.Length + _held);
        foreach (byte key in typed)
        {
            if (ArePressed)
            {
                break;
            }

            if (key != _sequence[_held])
            {
                passed.AddRange(Held);
                _held = 0;
            }

            if (key == _sequence[_held])
            {
                _held++;
            }
            else
            {
                passed.Add(key);
            }
        }

        return [.. passed];
    }

    private static byte? CodeOf(string name)
    {
        if (name.Length == 1 && char.IsAscii(name[0]))
        {
            return (byte)name[0];
        }

        if (name == "DEL")
        {
            return Delete;
        }

        if (name.Length != Control.Length + 1 || !name.StartsWith(Control, StringComparison.Ordinal))
        {
            return null;
        }

        int code = ControlCharacters.IndexOf(name[^1], StringComparison.Ordinal);
        return code < 0 ? null : (byte)code;
    }
}
