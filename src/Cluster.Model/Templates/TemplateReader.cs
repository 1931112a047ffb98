using System.Globalization;
using System.Text.Json.Nodes;

namespace Cluster.Model.Templates;

/// <summary>Parses a whole template: its text, its actions, and the blocks that end with <c>{{end}}</c>.</summary>
internal sealed class TemplateReader(string text, IReadOnlySet<string> functions, ICollection<string[]> uses)
{
    private const int MaxDepth = 32;
    private const string Else = "else", EndOfBlock = "end";

    private static readonly string[] Ends = [Else, EndOfBlock];
    private static readonly string[] Others = ["block", "break", "continue", "define", "template"];

    private readonly IEnumerator<TemplatePiece> _pieces = TemplatePiece.Split(text).GetEnumerator();
    private int _depth;
    private int _moved;

    /// <summary>
    /// The keyword that ended the last parsed part, and the rest of its action. Empty at the end of the text.
    /// </summary>
    private (string Word, ActionReader? After) _end = ("", null);

    public TemplatePart Read()
    {
        try
        {
            TemplatePart all = Part();
            return _end.Word.Length == 0 ? all : throw new TemplateException("there is no if, with or range to which this belongs", _end.Word);
        }
        catch (TemplateException e) when (e.Line == 0)
        {
            e.Line = _pieces.Current.Line;
            throw;
        }
    }

    private TemplatePart Part()
    {
        List<TemplatePart> parts = [];
        _end = ("", null);
        while (_pieces.MoveNext())
        {
            TemplatePiece piece = _pieces.Current;
            if (!piece.IsAction)
            {
                parts.Add(scope => scope.Write(piece.Text));
                continue;
            }

            ActionReader action = new(piece.Text, functions, uses, _moved > 0);
            if (Array.Find(Ends, action.Take) is { } word)
            {
                _end = (word, action);
                break;
            }

            parts.Add(At(piece.Line, Action(action)));
        }

        return scope => parts.ForEach(part => part(scope));
    }

    private TemplatePart Action(ActionReader action)
    {
        if (Array.Find(Others, action.Take) is { } other)
            throw new TemplateException("not supported; you can use fields, functions, pipes, variables, if, with, range, else and end", other);
        if (Block(action) is { } block) return block;
        if (action.Take("range")) return Range(action);
        string[] declared = action.Variables(":="), assigned = declared.Length > 0 ? [] : action.Variables("=");
        TemplateExpression value = action.Pipeline();
        action.End();
        return (declared, assigned) switch
        {
            ([var name], _) => scope => scope.Declare(name, value(scope)),
            (_, [var name]) => scope => scope.Assign(name, value(scope)),
            ([], []) => scope => scope.Print(value(scope)),
            _ => throw new TemplateException("only range gives two variables a value"),
        };
    }

    /// <summary>Parses an <c>if</c> or <c>with</c> block. Returns null for any other action.</summary>
    private TemplatePart? Block(ActionReader action) =>
        action.Take("if") ? Condition(action, isWith: false) : action.Take("with") ? Condition(action, isWith: true) : null;

    private TemplatePart Condition(ActionReader action, bool isWith)
    {
        string[] variables = action.Variables(":=");
        if (variables.Length > 1) throw new TemplateException("only range gives two variables a value");
        TemplateExpression condition = action.Pipeline();
        action.End();
        (TemplatePart then, TemplatePart otherwise) = Bodies(isWith);
        return scope => scope.Within(scope.Dot, within =>
        {
            JsonNode? value = condition(within);
            if (variables is [var name]) within.Declare(name, value);
            if (TemplateFunctions.IsTrue(value)) within.Within(isWith ? value : within.Dot, then);
            else otherwise(within);
        });
    }

    private TemplatePart Range(ActionReader action)
    {
        string[] variables = action.Variables(":=");
        TemplateExpression list = action.Pipeline();
        action.End();
        (TemplatePart each, TemplatePart otherwise) = Bodies(isMoved: true);
        return scope =>
        {
            (JsonNode? Key, JsonNode? Value)[] items = ItemsOf(list(scope));
            if (items.Length == 0) otherwise(scope);
            foreach ((JsonNode? key, JsonNode? value) in items)
            {
                scope.Within(value, within =>
                {
                    if (variables is [var index, _]) within.Declare(index, key);
                    if (variables.Length > 0) within.Declare(variables[^1], value);
                    each(within);
                });
            }
        };
    }

    /// <summary>Maps are iterated in key order, as in Go.</summary>
    private static (JsonNode? Key, JsonNode? Value)[] ItemsOf(JsonNode? value) => value switch
    {
        null => [],
        JsonArray list => [.. list.Select(static (item, i) => ((JsonNode?)i, item))],
        JsonObject map =>
            [.. map.OrderBy(static field => field.Key, StringComparer.Ordinal).Select(static field => ((JsonNode?)field.Key, field.Value))],
        _ => throw new TemplateException("range needs a list or a map, and this is a single value"),
    };

    /// <summary>Parses the bodies before and after <c>else</c>.</summary>
    private (TemplatePart First, TemplatePart Second) Bodies(bool isMoved)
    {
        if (++_depth > MaxDepth) throw new TemplateException($"more than {MaxDepth} nested conditions and loops are not allowed");
        _moved += isMoved ? 1 : 0;
        TemplatePart first = Part();
        _moved -= isMoved ? 1 : 0;
        TemplatePart second = Otherwise();
        _depth--;
        return (first, second);
    }

    /// <summary>Parses from <c>else</c> to the end of the block.</summary>
    private TemplatePart Otherwise()
    {
        if (_end is (Else, { } rest))
        {
            if (Block(rest) is { } next) return next;
            rest.End();
            TemplatePart otherwise = Part();
            Close();
            return otherwise;
        }

        Close();
        return static _ => { };
    }

    private void Close()
    {
        if (_end is not (EndOfBlock, { } rest)) throw new TemplateException("an if, with or range has no {{end}}");
        rest.End();
        _end = ("", null);
    }

    /// <summary>Adds the line number to errors from the part.</summary>
    private static TemplatePart At(int line, TemplatePart part) => scope =>
    {
        try
        {
            part(scope);
        }
        catch (TemplateException e) when (e.Line == 0)
        {
            e.Line = line;
            throw;
        }
    };
}
