using System.Text.RegularExpressions;

namespace Cluster.Build.Dockerfiles;

/// <summary>A parsed Dockerfile, divided into stages. Pure.</summary>
/// <param name="Arguments">The ARGs before the first FROM. They are visible to FROM, and to stages that declare them
/// again.</param>
/// <param name="Escape">The escape character.</param>
internal sealed partial record Dockerfile(IReadOnlyList<Instruction> Arguments, IReadOnlyList<Stage> Stages, char Escape)
{
    public static Dockerfile Parse(string text)
    {
        DockerfileBudget budget = new();
        (IReadOnlyList<LogicalLine> lines, char escape) = LogicalLines.Read(text, budget);
        List<Instruction> arguments = [];
        List<Stage> stages = [];
        foreach (Instruction instruction in lines.Select(Instruction.Parse))
        {
            if (instruction.Keyword == "FROM") stages.Add(StageOf(instruction));
            else if (stages.Count > 0) stages[^1].Steps.Add(instruction);
            else if (instruction.Keyword == "ARG") arguments.Add(instruction);
            else throw instruction.Wrong("no build stage in current context: it has to begin with FROM");
            if (instruction.Keyword == "ONBUILD") TriggerOf(instruction.TextWithDocuments, instruction.Line, budget);
            if (stages.Count > DockerfileLimits.MaxStages) throw instruction.Wrong($"there are more than {DockerfileLimits.MaxStages} stages");
        }

        return stages.Count > 0 ? new Dockerfile(arguments, stages, escape)
            : throw new RuntimeException("the Dockerfile has no FROM: there is nothing to build", IsTemporary: false);
    }

    /// <summary>Parses an ONBUILD trigger, which runs when another build uses the image as its base.</summary>
    public static Instruction TriggerOf(string text, int line, DockerfileBudget budget)
    {
        budget.Line = line;
        budget.SpendText(text.Length);
        string[] lines = text.Split('\n');
        int last = 0;
        LogicalLine first = new(line, lines[0]);
        Instruction trigger = Instruction.Parse(first with { Documents = HereDocument.Read(first, lines, ref last, budget) });
        return trigger.Keyword is not ("ONBUILD" or "FROM" or "MAINTAINER") ? trigger
            : throw Instruction.Wrong(line, $"{trigger.Keyword} isn't allowed as an ONBUILD trigger");
    }

    /// <summary>Refuses a file that asks for another language than that of Dockerfiles.</summary>
    public static void CheckSyntax(string text)
    {
        if (LogicalLines.DirectiveOf(text, "syntax") is { } syntax && !OwnSyntax().IsMatch(syntax))
            throw Instruction.Wrong(
                1, $"the frontend {syntax} is not supported: write '# syntax=docker/dockerfile:1'");
    }

    /// <param name="target">The name or number of a stage; empty: the last.</param>
    public int FindTarget(string target) => target.Length == 0 ? Stages.Count - 1
        : FindStage(target, Stages.Count) is >= 0 and var found ? found
        : throw new RuntimeException($"failed to reach build target {target} in Dockerfile", IsTemporary: false);

    /// <summary>The stages that the target needs, each after those that it needs, and the target last.</summary>
    /// <param name="target">The index of the stage that is wanted.</param>
    /// <param name="outer">Expands the names in FROM.</param>
    /// <param name="isReplaced">Tells whether a named context takes the place of a name.</param>
    public IReadOnlyList<int> Needed(int target, Words outer, Func<string, bool> isReplaced)
    {
        List<int> needed = [];
        HashSet<int> begun = [];
        Visit(target);
        return needed;

        // Returns the ONBUILD instructions of a stage, which run in the stages that build on it.
        IEnumerable<Instruction> TriggersOf(int index) => index < 0 ? [] : Stages[index].Steps
            .Where(static step => step.Keyword == "ONBUILD")
            .Select(step => TriggerOf(step.TextWithDocuments, step.Line, outer.Budget));

        void Visit(int index)
        {
            if (index < 0 || needed.Contains(index)) return;
            Stage stage = Stages[index];
            if (!begun.Add(index)) throw stage.From.Wrong($"circular dependency detected on stage: {stage.Name}");
            outer.Budget.Line = stage.From.Line;
            string image = outer.Expand(stage.Image);
            int parent = isReplaced(image) ? -1 : FindBase(image, index);
            SortedSet<int> used = [parent];
            bool hasVariable = false;
            foreach (Instruction step in TriggersOf(parent).Concat(stage.Steps))
                foreach (string from in step.All("from").Concat(RunMount.OriginsOf(step)))
                {
                    if (from.Contains('$')) hasVariable = true;
                    else if (outer.Expand(from) is { Length: > 0 } name && !isReplaced(name))
                        used.Add(FindOrigin(name, index));
                }

            // The value of a variable is known only when the step runs: it may name any earlier stage.
            if (hasVariable) used.UnionWith(Enumerable.Range(0, index));
            foreach (int other in used) Visit(other);
            needed.Add(index);
        }
    }

    /// <summary>The stage that FROM names; negative: it names an image.</summary>
    public int FindBase(string name, int stage) => name.All(char.IsAsciiDigit) ? -1 : FindStage(name, stage);

    /// <summary>The stage that --from names, which may be a later one; negative: it names an image.</summary>
    public int FindOrigin(string name, int stage) => FindStage(name, stage) is >= 0 and var earlier ? earlier
        : FindStage(name, Stages.Count) is var later && later > stage ? later : -1;

    /// <summary>Returns a negative number if no earlier stage has that name.</summary>
    public int FindStage(string name, int before)
    {
        for (int i = before - 1; i >= 0; i--)
            if (Stages[i].Name.Equals(name, StringComparison.OrdinalIgnoreCase)) return i;
        return int.TryParse(name, System.Globalization.CultureInfo.InvariantCulture, out int number) && number < before ? number : -1;
    }

    private static Stage StageOf(Instruction from)
    {
        string[] words = from.Text.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);
        if (words.Length != 1 && !(words.Length == 3 && words[1].Equals("as", StringComparison.OrdinalIgnoreCase)))
            throw from.Wrong("FROM requires either one or three arguments: FROM image [AS name]");
        string name = words.Length == 3 ? words[2] : "";
        if (name.Length > 0 && !StageName().IsMatch(name))
            throw from.Wrong($"invalid name for build stage: \"{name}\", name can't start with a number or contain symbols");
        return new Stage(from, words[0], name, []);
    }

    [GeneratedRegex(@"(^|/)docker/dockerfile(-upstream)?([:@\s]|$)")]
    private static partial Regex OwnSyntax();

    [GeneratedRegex("^[a-zA-Z][a-zA-Z0-9-_.]*$")]
    private static partial Regex StageName();
}

/// <param name="Image">The base image, with variables not yet expanded.</param>
/// <param name="Name">Empty if the stage has no name.</param>
internal sealed record Stage(Instruction From, string Image, string Name, List<Instruction> Steps);
