namespace Cluster.UnitTests.Routes.Differential;

/// <summary>
/// <c>Cluster.UnitTests.dll DIRECTORY…</c> compares the proxy with Traefik for the sample in each directory. It is a
/// program because only a whole process can enter the <see cref="Sandbox"/>.
/// </summary>
internal static class ComparisonProgram
{
    public const string InsideOption = "--inside";

    public static async Task<int> Main(string[] arguments)
    {
        if (arguments is not [InsideOption, .. var directories])
        {
            return await Sandbox.RunAsync(arguments.Select(Path.GetFullPath), Console.Out);
        }

        Sandbox sandbox = Sandbox.Open();
        List<Verdict> verdicts = [];
        foreach (string directory in directories)
        {
            (Verdict verdict, string details) = await CompareAsync(directory, sandbox);
            Console.WriteLine($"{new DirectoryInfo(directory).Name}: {verdict} {details}");
            verdicts.Add(verdict);
        }

        var counts = verdicts.Order().CountBy(static verdict => verdict);
        Console.WriteLine(string.Join(", ", counts.Select(static count => $"{count.Value} {count.Key}")));
        return verdicts.Exists(static verdict => verdict > Verdict.Differs) ? 1 : 0;
    }

    private static async Task<(Verdict, string)> CompareAsync(string directory, Sandbox sandbox)
    {
        try
        {
            Sample sample = new(directory);
            await using StandIns standIns = new(sample, sandbox);
            await standIns.StartAsync();
            await using MigratedCluster cluster = new(sample, sandbox);
            await cluster.StartAsync();
            await using RealTraefik traefik = new(sample, sandbox);
            await traefik.WaitUntilConfiguredAsync();

            using Visitor visitor = new(sample, traefik);
            List<Exchange> exchanges = [];
            foreach (Probe probe in new ProbePlan(sample, traefik.Routers, traefik.Ports.Keys).Create())
            {
                exchanges.Add(await visitor.SendToBothAsync(probe));
            }

            return new Comparison(exchanges, traefik.Routers, cluster.Warnings).Judge(
                isWhole: sample.Refused.Count == 0
            );
        }
        catch (InvalidDataException e)
        {
            return (Verdict.Invalid, e.Message);
        }
    }
}
