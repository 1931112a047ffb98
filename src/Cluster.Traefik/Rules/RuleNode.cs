namespace Cluster.Traefik.Rules;

/// <summary>A part of a rule: an operator with its operands, or a matcher with its arguments.</summary>
internal sealed record RuleNode(string Name, string[] Arguments, RuleNode[] Operands)
{
    public const string Or = "||";
    public const string And = "&&";
    public const string Not = "!";

    /// <summary>Whether its text reads back as the same rule. An argument in double quotes may contain a backtick.</summary>
    public bool IsWritable =>
        !Arguments.Any(static argument => argument.Contains('`', StringComparison.Ordinal))
        && Operands.All(static operand => operand.IsWritable);

    public static RuleNode Call(string matcher, params string[] arguments) => new(matcher, arguments, []);

    public static RuleNode Join(string name, RuleNode[] operands) =>
        operands is [var only] ? only : new(name, [], operands);

    /// <summary>Returns null if the text is malformed.</summary>
    public static RuleNode? Parse(string text)
    {
        TraefikScanner scanner = new(text);
        RuleNode rule = ParseList(scanner, Or, depth: 0);
        return scanner.IsComplete ? rule : null;
    }

    public override string ToString() =>
        Name switch
        {
            Not => Not + Operands[0],
            Or or And => $"({string.Join<RuleNode>($" {Name} ", Operands)})",
            _ => $"{Name}(`{string.Join("`, `", Arguments)}`)",
        };

    private static RuleNode ParseList(TraefikScanner scanner, string separator, int depth)
    {
        List<RuleNode> operands = [];
        do
        {
            operands.Add(separator == Or ? ParseList(scanner, And, depth) : ParseOperand(scanner, depth));
        } while (scanner.Take(separator));

        return Join(separator, [.. operands]);
    }

    private static RuleNode ParseOperand(TraefikScanner scanner, int depth)
    {
        scanner.Require(depth <= TraefikScanner.MaxDepth);
        if (scanner.IsMalformed)
        {
            return Call("");
        }

        if (scanner.Take(Not))
        {
            return new(Not, [], [ParseOperand(scanner, depth + 1)]);
        }

        if (scanner.Take("("))
        {
            RuleNode inner = ParseList(scanner, Or, depth + 1);
            scanner.Require(scanner.Take(")"));
            return inner;
        }

        (string matcher, List<string> arguments) = scanner.TakeCall();
        return Call(matcher, [.. arguments]);
    }
}
