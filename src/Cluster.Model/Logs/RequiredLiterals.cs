using System.Text;

namespace Cluster.Model.Logs;

/// <summary>
/// Texts of which every match of a pattern contains at least one. Searching for them is many times faster than
/// matching each line. The analysis is conservative: it gives up on anything that it does not understand.
/// </summary>
/// <param name="IgnoresCase">The texts are then ASCII.</param>
public sealed record RequiredLiterals(ValueList<string> AnyOf, bool IgnoresCase)
{
    /// <summary>Each costs one pass over the data.</summary>
    private const int MaxAlternatives = 8;

    /// <summary>Escapes of two characters that stand for a class, a position or a control character.</summary>
    private const string ShortEscapes = "dDwWsSbBAzZtnrfve";

    /// <param name="pattern">It must be valid.</param>
    /// <returns>Null if a match need not contain any known text.</returns>
    public static RequiredLiterals? Of(LogPattern pattern)
    {
        Runs runs = new(pattern.IgnoresCase);
        if (pattern.IsPlain)
        {
            foreach (char character in pattern.Text)
            {
                runs.Add(character);
            }
        }
        else if (!TryRead(pattern.Text, runs))
        {
            return null;
        }

        runs.EndAlternative();
        bool isUseful = runs.Longest.Count <= MaxAlternatives && !runs.Longest.Contains("");
        return isUseful ? new RequiredLiterals([.. runs.Longest], pattern.IgnoresCase) : null;
    }

    private static bool TryRead(ReadOnlySpan<char> rest, Runs runs)
    {
        while (!rest.IsEmpty)
        {
            int length = ReadElement(rest, runs);
            if (length == 0)
            {
                return false;
            }

            rest = rest[length..];
        }

        return true;
    }

    /// <summary>Returns the length of the first element, or 0 if it is not understood.</summary>
    private static int ReadElement(ReadOnlySpan<char> rest, Runs runs)
    {
        switch (rest)
        {
            case ['\\', var escaped, ..]
                when char.IsAscii(escaped) && !char.IsAsciiLetterOrDigit(escaped) && escaped is not ('<' or '\''):
                runs.Add(escaped);
                return 2;
            case ['\\', var escaped, ..]:
                runs.Break();
                return ShortEscapes.Contains(escaped, StringComparison.Ordinal) ? 2 : 0;
            case ['[', ..]:
                runs.Break();
                return LengthOfClass(rest);
            case ['(', '?', not ':', ..]:
                return 0; // options and comments change what the rest means
            case ['(', ..]:
                runs.Break();
                runs.Depth++;
                return 1;
            case [')', ..]:
                runs.Depth--;
                return 1;
            case ['|', ..] when runs.Depth == 0:
                runs.EndAlternative();
                return 1;
            case ['*' or '?', ..]:
                runs.DropLast();
                return 1;
            case ['{', .. var count]:
                runs.DropLast();
                return 1 + (count.Length - count.TrimStart("0123456789,").Length);
            case ['+' or '.' or '^' or '$' or '}' or '|', ..]:
                runs.Break();
                return 1;
            default:
                runs.Add(rest[0]);
                return 1;
        }
    }

    /// <summary>Returns 0 for a class with a subtraction or a control escape, whose end is harder to find.</summary>
    private static int LengthOfClass(ReadOnlySpan<char> rest)
    {
        int first = rest is ['[', '^', ..] ? 2 : 1;
        for (int at = first; at < rest.Length; at++)
        {
            switch (rest[at..])
            {
                case ['[', ..] or ['\\', 'c', ..]:
                    return 0;
                case ['\\', ..]:
                    at++;
                    break;
                case [']', ..] when at > first:
                    return at + 1;
            }
        }

        return 0;
    }

    /// <summary>Finds the longest run of mandatory characters in each alternative.</summary>
    private sealed class Runs(bool ignoresCase)
    {
        private readonly StringBuilder _run = new();
        private string _longest = "";

        public List<string> Longest { get; } = [];

        /// <summary>The number of open groups. A group may be optional, so nothing in it counts.</summary>
        public int Depth { get; set; }

        public void Add(char character)
        {
            // The replacement character also stands for invalid bytes.
            bool hasFixedBytes = ignoresCase
                ? char.IsAscii(character)
                : !char.IsSurrogate(character) && character != '\uFFFD';
            if (Depth == 0 && hasFixedBytes)
            {
                _run.Append(character);
            }
            else
            {
                Break();
            }
        }

        /// <summary>The last character has turned out to be optional.</summary>
        public void DropLast()
        {
            _run.Length = Math.Max(0, _run.Length - 1);
            Break();
        }

        public void Break()
        {
            if (_run.Length > _longest.Length)
            {
                _longest = _run.ToString();
            }

            _run.Clear();
        }

        public void EndAlternative()
        {
            Break();
            Longest.Add(_longest);
            _longest = "";
        }
    }
}
