using System.Globalization;
using Cluster.UnitTests.Skipping;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.UnitTests.Compose.Fuzzing;

/// <summary>
/// Inputs from a fixed range of seeds. COMPOSE_FUZZ_SEED sets the first, COMPOSE_FUZZ_INPUTS how many there are. What was found once is a test
/// beside those of the class that it was found in.
/// </summary>
[Trait("Suite", "fuzzing")]
public sealed class ComposeFuzzTests(ITestOutputHelper output)
{
    private const int UsualInputs = 16_000, QuickInputs = 1_000, MostFailures = 5;

    /// <summary>Processor time, since on a busy machine these tests get none for minutes. Only for what would never end.</summary>
    private static readonly TimeSpan Hang = TimeSpan.FromMinutes(2);

    [Fact]
    public async Task Holds_for_random_inputs()
    {
        long first = Number("COMPOSE_FUZZ_SEED") ?? 1;
        long count = Number("COMPOSE_FUZZ_INPUTS") ?? (DeployTest.IsRunning ? UsualInputs : QuickInputs);
        Dictionary<string, string> failures = new(StringComparer.Ordinal);
        for (long seed = first; seed < first + count && failures.Count < MostFailures; seed++)
        {
            FuzzInput input = FuzzInputs.Of(seed);
            if (await BreachOfAsync(input) is { } breach && !failures.ContainsKey(KindOf(breach)))
                failures[KindOf(breach)] = Describe(seed, input, breach);
        }

        output.WriteLine($"{count} inputs from seed {first}");
        Assert.True(failures.Count == 0, string.Join("\n\n", failures.Values));
    }

    private static string Describe(long seed, FuzzInput input, string breach)
    {
        FuzzInput small = Shrinker.Shrink(input, smaller => Expectations.BreachOf(smaller) is { } other && KindOf(other) == KindOf(breach));
        return $"COMPOSE_FUZZ_SEED={seed} COMPOSE_FUZZ_INPUTS=1\n{small}\n=> {Expectations.BreachOf(small) ?? breach}";
    }

    private static async Task<string?> BreachOfAsync(FuzzInput input)
    {
        TimeSpan end = Environment.CpuUsage.TotalTime + Hang;
        Task<string?> checking = Task.Run(() => Expectations.BreachOf(input));
        while (!checking.IsCompleted)
        {
            if (Environment.CpuUsage.TotalTime > end) return "hang: it did not end";
            await ((Task)checking).WaitAsync(Hang, TimeProvider.System).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        return await checking;
    }

    /// <summary>What two failures share that have one cause: of an exception its type.</summary>
    private static string KindOf(string breach) =>
        breach.Split('\n')[0] is var line && line.StartsWith("exception", StringComparison.Ordinal) ? line : line.Split(':')[0];

    private static long? Number(string variable) => Environment.GetEnvironmentVariable(variable) is { Length: > 0 } text
        ? long.Parse(text, NumberStyles.None, CultureInfo.InvariantCulture)
        : null;
}
