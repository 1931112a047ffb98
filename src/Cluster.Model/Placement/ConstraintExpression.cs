using System.Globalization;
using System.Net;

namespace Cluster.Model.Placement;

/// <summary>
/// One placement constraint in Swarm's syntax, <c>key==value</c> or <c>key!=value</c>, case-insensitive, extended with
/// <c>in</c> and numeric comparisons. Keys: <c>node.id</c>, <c>node.hostname</c>, <c>node.ip</c> (address or CIDR),
/// <c>node.role</c>, <c>node.platform.os</c>, <c>node.platform.arch</c>, <c>node.labels.X</c>, <c>engine.labels.X</c>,
/// and <c>node.service</c> (a service that runs on the node). A missing label equals the empty string and is not a
/// number. An unknown key is rejected, whereas in Swarm it never matches.
/// </summary>
public sealed class ConstraintExpression
{
    public const string NodeLabelPrefix = "node.labels.";
    public const string EngineLabelPrefix = "engine.labels.";

    private const string ServiceKey = "node.service";

    private const string Keys =
        "node.id, node.hostname, node.ip, node.role, node.platform.os, node.platform.arch, node.service, node.labels.NAME, engine.labels.NAME";

    private readonly Func<NodeRecord, bool> _holds;

    private ConstraintExpression(string text, string key, string sign, string value, Func<NodeRecord, bool> holds)
    {
        (Text, Key, Operator, Value, _holds) = (text, key, sign, value, holds);
        Values = sign is ConstraintOperator.In or ConstraintOperator.NotIn
            ? value.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
            : [value];
    }

    /// <summary>The constraint as the user wrote it.</summary>
    public string Text { get; }

    /// <summary>The part before the operator, in lower case. A label name keeps its case.</summary>
    public string Key { get; }

    /// <summary>Such as <c>==</c>.</summary>
    public string Operator { get; }

    public string Value { get; }

    /// <summary>
    /// Whether the constraint is about other services on the node. The node record does not list them, so
    /// <see cref="Matches"/> accepts every node.
    /// </summary>
    public bool IsAboutService => Key == ServiceKey;

    /// <summary>Whether the constraint requires its values rather than excluding them.</summary>
    public bool IsPositive => Operator is not (ConstraintOperator.IsNot or ConstraintOperator.NotIn);

    /// <summary>The individual values of a list.</summary>
    public IReadOnlyList<string> Values { get; }

    public static Result<ConstraintExpression> Parse(string text)
    {
        if (ConstraintOperator.Split(text) is not ({ Length: > 0 } key, { } sign, { } value))
            return ClusterError.Invalid($"constraint '{text}' is not valid: write {ConstraintOperator.Form}; keys are {Keys}");
        if (value.Length == 0) return ClusterError.Invalid($"constraint '{text}' has no value: write {ConstraintOperator.Form}");
        if (value[0] is '=' or '!' or '<' or '>') return ClusterError.Invalid($"constraint '{text}' is not valid: write {ConstraintOperator.Form}");
        ConstraintExpression expression = new(text, Normalised(key), sign, value, static _ => true);
        Result<Func<NodeRecord, bool>> holds = expression.Comparison(key);
        return holds.Error is { } error
            ? error with { Message = $"constraint '{text}': {error.Message}" }
            : new ConstraintExpression(text, expression.Key, sign, value, holds.Value);
    }

    /// <summary>Parses all constraints of a service, or returns the error for the first invalid one.</summary>
    public static Result<IReadOnlyList<ConstraintExpression>> ParseAll(IEnumerable<string> texts)
    {
        List<ConstraintExpression> expressions = [];
        foreach (string text in texts)
        {
            Result<ConstraintExpression> expression = Parse(text);
            if (expression.Error is { } error) return error;
            expressions.Add(expression.Value);
        }

        return expressions;
    }

    public static bool TryParse(string text, [System.Diagnostics.CodeAnalysis.NotNullWhen(true)] out ConstraintExpression? expression)
    {
        Result<ConstraintExpression> result = Parse(text);
        expression = result.IsOk ? result.Value : null;
        return result.IsOk;
    }

    public bool Matches(NodeRecord node) => _holds(node);

    /// <summary>Returns the constraint's text with its values mapped.</summary>
    public string WithValues(Func<string, string> change)
    {
        string values = string.Join(',', Values.Select(change));
        return char.IsAsciiLetter(Operator[0]) ? $"{Key} {Operator} {values}" : $"{Key}{Operator}{values}";
    }

    public override string ToString() => Text;

    /// <summary>
    /// Returns the node's value for the key, formatted for display. Null for a constraint about other services.
    /// </summary>
    public string? ValueOn(NodeRecord node) => TextOf(Key)?.Invoke(node);

    private Result<Func<NodeRecord, bool>> Comparison(string key)
    {
        if (ConstraintOperator.IsNumeric(Operator)) return NumberComparison();
        if (IsAboutService) return (Func<NodeRecord, bool>)(static _ => true);
        Func<NodeRecord, bool>[] ways = new Func<NodeRecord, bool>[Values.Count];
        for (int i = 0; i < ways.Length; i++)
        {
            Result<Func<NodeRecord, bool>> equals = Comparison(key, Values[i]);
            if (!equals.IsOk) return equals;
            ways[i] = equals.Value;
        }

        if (ways.Length == 0) return ClusterError.Invalid("the list is empty");
        bool isPositive = IsPositive;
        return (Func<NodeRecord, bool>)(node =>
        {
            // This runs for thousands of nodes at a time, so avoid a closure per node.
            foreach (Func<NodeRecord, bool> matches in ways)
                if (matches(node)) return isPositive;
            return !isPositive;
        });
    }

    private Result<Func<NodeRecord, bool>> NumberComparison()
    {
        bool isLabel = LabelName(Key, NodeLabelPrefix) is not null || LabelName(Key, EngineLabelPrefix) is not null;
        if (!isLabel) return ClusterError.Invalid($"only labels are compared as numbers, and {Key} is not a label");
        if (!TryNumber(Value, out decimal limit)) return ClusterError.Invalid($"'{Value}' is not a number");
        (Func<NodeRecord, string> read, string sign) = (TextOf(Key)!, Operator);
        return (Func<NodeRecord, bool>)(node => TryNumber(read(node), out decimal number) && ConstraintOperator.Holds(sign, number, limit));
    }

    private static bool TryNumber(string text, out decimal number) =>
        decimal.TryParse(text, NumberStyles.AllowDecimalPoint | NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out number);

    private static Func<NodeRecord, string>? TextOf(string key)
    {
        if (LabelName(key, NodeLabelPrefix) is { } nodeLabel) return node => node.Spec.Labels.Get(nodeLabel) ?? "";
        if (LabelName(key, EngineLabelPrefix) is { } engineLabel) return node => node.Description.EngineLabels.Get(engineLabel) ?? "";
        return key.ToLowerInvariant() switch
        {
            "node.id" => static node => node.Id.ToString(),
            "node.hostname" => static node => node.Spec.Name,
            "node.platform.os" => static node => node.Description.Os,
            "node.platform.arch" => static node => PlatformNames.Architecture(node.Description.Architecture),
            "node.role" => static node => node.Certificate.Role.ToString().ToLowerInvariant(),
            "node.ip" => static node => node.Status.Address,
            _ => null,
        };
    }

    private static Result<Func<NodeRecord, bool>> Comparison(string key, string value)
    {
        switch (key.ToLowerInvariant())
        {
            case "node.platform.arch":
                value = PlatformNames.Architecture(value);
                break;
            case "node.role":
                if (!Enum.TryParse(value, ignoreCase: true, out NodeRole role) || char.IsAsciiDigit(value[0]))
                    return ClusterError.Invalid($"'{value}' is not a role: you can use worker and manager");
                return (Func<NodeRecord, bool>)(node => node.Certificate.Role == role);
            case "node.ip":
                return Address(value);
        }

        return TextOf(key) is { } read
            ? (Func<NodeRecord, bool>)(node => string.Equals(read(node), value, StringComparison.OrdinalIgnoreCase))
            : ClusterError.Invalid($"unknown key '{key}'; keys are {Keys}");
    }

    private static Result<Func<NodeRecord, bool>> Address(string value)
    {
        if (IPAddress.TryParse(value, out IPAddress? address))
            return (Func<NodeRecord, bool>)(node => IPAddress.TryParse(node.Status.Address, out IPAddress? own) && own.Equals(address));
        if (value.Contains('/', StringComparison.Ordinal) && IPNetwork.TryParse(value, out IPNetwork network))
            return (Func<NodeRecord, bool>)(node => IPAddress.TryParse(node.Status.Address, out IPAddress? own) && network.Contains(own));
        return ClusterError.Invalid($"'{value}' is neither an address nor a network such as 10.0.0.0/8 (host bits zero)");
    }

    private static string? LabelName(string key, string prefix) =>
        key.Length > prefix.Length && key.StartsWith(prefix, StringComparison.OrdinalIgnoreCase) ? key[prefix.Length..] : null;

    private static string Normalised(string key) =>
        LabelName(key, NodeLabelPrefix) is { } node ? NodeLabelPrefix + node
        : LabelName(key, EngineLabelPrefix) is { } engine ? EngineLabelPrefix + engine
        : key.ToLowerInvariant();
}
