using Cluster.Model.Import;
using Cluster.Model.Problems;

namespace Cluster.Control.Problems;

/// <summary>Finds imports whose command has ended before they were finished or undone.</summary>
internal static class ImportRules
{
    public static IEnumerable<Symptom> Find(Situation situation)
    {
        if (situation.View.Cluster is not { FeatureLevel: >= FeatureLevels.Fourth })
        {
            yield break;
        }

        foreach (SecretRecord config in situation.View.Secrets)
        {
            if (ImportMark.Read(config) is not { } mark)
            {
                continue;
            }

            if (mark.HasEnded || situation.Now - config.Meta.UpdatedAt >= ImportMark.AbandonedAfter)
            {
                yield return Describe(mark, config.Name);
            }
        }
    }

    private static Symptom Describe(ImportMark mark, string config)
    {
        string names = string.Join(", ", mark.Stacks);
        string command = $"cluster import {mark.Address} {string.Join(' ', mark.Stacks)}";
        string dismissal = $"if you have settled it by hand, run 'cluster config rm {config}'";
        Symptom symptom = Symptom.Of(
            ProblemKinds.ImportInterrupted,
            new ProblemSubject(ProblemSubject.WholeCluster, config, "import"),
            stack: null
        );
        return mark.Stage switch
        {
            ImportStage.Preparing => symptom.Says(
                $"the import of {names} was interrupted",
                $"the old services still run: repeat the command to continue, or add --undo to give up; {dismissal}",
                command
            ),
            ImportStage.Undoing => symptom
                .Critical()
                .Says(
                    $"the undo of the import of {names} was interrupted",
                    $"the services may be down: repeat the undo; {dismissal}",
                    $"{command} --undo"
                ),
            _ => symptom
                .Critical()
                .Says(
                    $"the import of {names} was interrupted after it began to stop the old services",
                    $"the services may be down: repeat the command to continue, or add --undo to start the old ones again; {dismissal}",
                    command
                ),
        };
    }
}
