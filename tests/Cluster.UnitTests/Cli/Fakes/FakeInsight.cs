using Cluster.Api.V1;
using Grpc.Core;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Cli.Fakes;

/// <summary>Gives the same figures for any subject, and the same timeline for any task.</summary>
internal sealed class FakeInsight : Cluster.Api.V1.Insight.InsightBase
{
    private static readonly long Noon = new DateTime(2026, 3, 1, 12, 0, 0, DateTimeKind.Utc).Ticks;

    public ReadFiguresRequest? Asked { get; private set; }

    public ReadPresentUsageResponse Present { get; } = new() { Coverage = new() };

    public override Task<ReadPresentUsageResponse> ReadPresentUsage(ReadPresentUsageRequest request, ServerCallContext context) =>
        Task.FromResult(Present);

    public override Task<ReadFiguresResponse> ReadFigures(ReadFiguresRequest request, ServerCallContext context)
    {
        Asked = request;
        UsageFigures figures = new() { Cpus = 0.25f, MemoryBytes = 2_000_000, SentBytes = 1500, Requests = 12.5f };
        return Task.FromResult(new ReadFiguresResponse
        {
            FromTicks = Noon,
            StepSeconds = 60,
            Steps = 3,
            Points = { new FigurePoint { Step = 1, Figures = figures } },
            Coverage = new() { Silent = { "w9" } },
        });
    }

    public override Task<ReadTimelinesResponse> ReadTimelines(ReadTimelinesRequest request, ServerCallContext context)
    {
        TimelineStep[] steps = [Step("created", 0), Step("preparing", 20), Step("healthy", 1520)];
        return Task.FromResult(new ReadTimelinesResponse
        {
            Timelines = { request.TaskIds.Select(id => new TaskTimeline { TaskId = id, Steps = { steps } }) },
        });

        static TimelineStep Step(string name, int milliseconds) =>
            new() { Name = name, AtTicks = Noon + (milliseconds * TimeSpan.TicksPerMillisecond) };
    }
}
