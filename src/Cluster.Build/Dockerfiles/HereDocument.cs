using System.Text;
using System.Text.RegularExpressions;

namespace Cluster.Build.Dockerfiles;

/// <summary>Lines that follow RUN, COPY or ADD, up to the word that <c>&lt;&lt;WORD</c> has announced.</summary>
/// <param name="Marker">The announcement as the instruction has it, such as <c>&lt;&lt;-"EOF"</c>.</param>
/// <param name="Name">The word that ends the document.</param>
/// <param name="Body">The lines as they are written, each with its line break.</param>
internal sealed partial record HereDocument(string Marker, string Name, string Body)
{
    /// <summary>Quotes around the name keep variables from being expanded.</summary>
    public bool IsLiteral => Marker[^1] is '"' or '\'';

    /// <summary>The body, without leading tabs if the marker has a dash.</summary>
    public string Content => StripsTabs(Marker) ? LeadingTabs().Replace(Body, "") : Body;

    /// <summary>Reads the documents that an instruction announces.</summary>
    /// <param name="instruction">The instruction, with its keyword.</param>
    /// <param name="lines">All lines of the Dockerfile.</param>
    /// <param name="last">The index of the instruction's last line; afterwards that of the last line read.</param>
    public static IReadOnlyList<HereDocument> Read(LogicalLine instruction, string[] lines, ref int last, DockerfileBudget budget)
    {
        List<HereDocument> documents = [];
        if (!TakesDocuments().IsMatch(instruction.Text)) return documents;
        foreach (Match match in QuotedOrMarker().Matches(instruction.Text).Where(static m => m.Groups["name"].Success))
        {
            string name = match.Groups["name"].Value;
            bool stripsTabs = StripsTabs(match.Value);
            int end = Array.FindIndex(lines, last + 1, line => (stripsTabs ? line.TrimStart('\t') : line) == name);
            if (end < 0) budget.SpendText(lines.Length - last); // each failed search reads the rest of the file
            if (end < 0 && match.Value.Contains(' ')) continue; // a shift, as in $(( 1 << bits ))
            if (end < 0) throw Instruction.Wrong(instruction.Number, $"unterminated heredoc: no line reads {name}");
            if (documents.Count == DockerfileLimits.MaxDocuments)
                throw Instruction.Wrong(instruction.Number, $"there are more than {DockerfileLimits.MaxDocuments} here-documents in one instruction");
            StringBuilder body = new();
            foreach (string line in lines.AsSpan((last + 1)..end)) body.Append(line).Append('\n');
            documents.Add(new HereDocument(match.Value, name, body.ToString()));
            last = end;
        }

        return documents;
    }

    private static bool StripsTabs(string marker) => marker.Contains("<<-", StringComparison.Ordinal);

    [GeneratedRegex(@"^(ONBUILD\s+)?(RUN|COPY|ADD)\s", RegexOptions.IgnoreCase)]
    private static partial Regex TakesDocuments();

    /// <summary>Quoted text is matched too, so that a marker inside it is passed over.</summary>
    [GeneratedRegex("""
        \\.|'[^']*'|"(\\.|[^"\\])*"|(?<!<)<<-? *(?<quote>["']?)(?<name>[A-Za-z_][\w.-]*)\k<quote>(?=[\s;|&>]|$)
        """)]
    private static partial Regex QuotedOrMarker();

    [GeneratedRegex(@"^\t+", RegexOptions.Multiline)]
    private static partial Regex LeadingTabs();
}
