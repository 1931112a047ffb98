using Cluster.Model.Specs;
using Cluster.Model.States;
using Xunit;

namespace Cluster.UnitTests.Compose;

/// <summary>Jobs, and what services wait for.</summary>
public sealed class JobSectionTests
{
    private readonly ComposeDirectory _directory = new();

    [Fact]
    public void Reads_a_job_with_its_schedule()
    {
        ServiceSpec job = Only("""
            services:
              job:
                image: a
                deploy:
                  mode: replicated-job
                  replicas: 9
                  x-cluster-max-concurrent: 3
                  x-cluster-schedule: {cron: "0 3 * * *", timezone: Europe/Berlin, overlap: replace, missed: skip}
            """);
        Assert.Equal((ServiceMode.ReplicatedJob, 9, 3), (job.Mode, job.Replicas, job.MaxConcurrent));
        Assert.Equal(
            new JobSchedule { Cron = "0 3 * * *", TimeZone = "Europe/Berlin", Overlap = OverlapPolicy.Replace, Missed = MissedRunPolicy.Skip },
            job.Schedule);
    }

    [Theory]
    [InlineData("", "service_completed_successfully", RestartCondition.OnFailure, 2)]
    [InlineData(", restart_policy: {condition: on-failure}", "service_completed_successfully", RestartCondition.OnFailure, 0)]
    [InlineData(", restart_policy: {condition: none}", "service_completed_successfully", RestartCondition.None, 0)]
    [InlineData("", "service_started", RestartCondition.Any, 0)]
    public void Limits_the_retries_only_of_an_awaited_job_without_a_policy(string policy, string awaited, RestartCondition condition, int attempts)
    {
        RestartPolicy restart = _directory.Stack($$"""
            services:
              job: {image: a, deploy: {mode: replicated-job{{policy}} } }
              web: {image: a, depends_on: {job: {condition: {{awaited}} } } }
            """).Services[0].Restart;
        Assert.Equal((condition, attempts), (restart.Condition, restart.MaxAttempts));
    }

    [Fact]
    public void Reads_a_schedule_that_is_only_an_expression() => Assert.Equal(
        new JobSchedule { Cron = "@daily" },
        Only("services: {job: {image: a, deploy: {mode: global-job, x-cluster-schedule: '@daily'}}}").Schedule);

    [Fact]
    public void Reads_conditions_and_leaves_out_what_is_not_there_and_need_not_be()
    {
        ServiceSpec web = _directory.Stack("""
            services:
              web:
                image: a
                depends_on:
                  migration: {condition: service_completed_successfully}
                  db: {condition: service_healthy}
                  cache: {condition: service_started, required: false}
              db: {image: a}
              migration: {image: a, restart: on-failure}
              cache: {image: a, profiles: [fast]}
            """).Services[2];
        Assert.Equal(
            [new("app_db", DependencyCondition.Healthy), new ServiceDependency("app_migration", DependencyCondition.Completed)], web.DependsOn);
    }

    [Fact]
    public void Names_the_circle_of_services_that_wait_for_each_other() => Assert.Contains(
        "services wait for each other: app_a -> app_b -> app_c -> app_a",
        Assert.Single(_directory.Read(
            "services: {a: {image: i, depends_on: [b]}, b: {image: i, depends_on: [c]}, c: {image: i, depends_on: [a]}}").Errors).ToString(),
        StringComparison.Ordinal);

    private ServiceSpec Only(string text) => Assert.Single(_directory.Stack(text).Services);
}
