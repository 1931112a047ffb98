using Cluster.Api.V1;
using Cluster.Cli.Problems;
using Cluster.Client.Explanations;
using Cluster.Model.Health;
using ProblemRecord = Cluster.Model.Problems.ProblemRecord;

namespace Cluster.Cli.Explanations;

/// <summary>Sentences about one aspect of a service or stack, such as its update.</summary>
internal sealed record Finding(string Topic, IReadOnlyList<string> Lines);

/// <summary>What <c>explain</c> has found about a service or stack. It is printed as it grows, because a later call may fail.</summary>
/// <param name="text">Gets the lines for people.</param>
internal class Explanation(TextWriter text)
{
    private readonly List<ProblemRecord> _problems = [];
    private readonly List<Finding> _findings = [];

    public IReadOnlyList<ProblemRecord> Problems => _problems;

    public IReadOnlyList<Finding> Findings => _findings;

    public async Task AddAsync(ExplainedProblems all, IEnumerable<ProblemRecord> own)
    {
        foreach (ProblemRecord problem in own)
        {
            _problems.Add(problem);
            await PrintAsync(all.Describe(problem));
        }
    }

    public Task AddAsync(string topic, IEnumerable<string> lines)
    {
        Finding finding = new(topic, [.. lines]);
        if (finding.Lines.Count > 0)
        {
            _findings.Add(finding);
        }

        return PrintAsync(finding.Lines);
    }

    public async Task PrintAsync(IEnumerable<string> lines)
    {
        foreach (string line in lines)
        {
            await text.WriteLineAsync("  " + line);
        }
    }
}

/// <summary>What <c>explain</c> has found about a service.</summary>
internal sealed class ServiceExplanation(TextWriter text, ServiceHealth health) : Explanation(text)
{
    public ServiceHealth Health => health;

    /// <summary>A job's finished slots want no task.</summary>
    public int Wanted =>
        health.Service.Job is null ? health.Wanted : health.Slots.Count(static slot => !slot.Current.IsOver);

    public List<TaskTrouble> Troubles { get; } = [];

    /// <summary>Whether each node could run one more task. Null if placement explains nothing.</summary>
    public IReadOnlyList<NodeFit>? Nodes { get; set; }

    /// <summary>Where the data of the tasks is. It is read with <see cref="Nodes"/>.</summary>
    public IReadOnlyList<VolumeClaim>? Claims { get; set; }
}
