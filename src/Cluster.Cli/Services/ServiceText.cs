using System.Globalization;
using Cluster.Client.Services;
using Cluster.Model.Objects;
using Cluster.Model.Routes;
using Cluster.Model.Scaling;
using Cluster.Model.Specs;
using Cluster.Model.States;

namespace Cluster.Cli.Services;

/// <summary>Prints a service in human-readable form, like Docker's <c>service inspect --pretty</c>.</summary>
internal sealed class ServiceText(TextWriter output, TimeProvider time, ClosedPorts closed)
{
    public void Write(ServiceRecord service)
    {
        ServiceSpec spec = service.Spec;
        Line("", "ID", service.Id.ToString());
        Line("", "Name", spec.Name);
        if (spec.Labels.Items.Count > 0) output.WriteLine("Labels:");
        foreach ((string key, string value) in spec.Labels.Items) output.WriteLine($" {Visible.Value($"{key}={value}")}");
        Line("", "Service Mode", spec.Mode.ToString());
        if (!spec.Mode.IsGlobal()) Line(" ", spec.Mode.IsJob() ? "Total Completions" : "Replicas", Number(spec.Replicas));
        if (spec.Scaling is { } scaling) Write(scaling);
        if (spec.MaxConcurrent > 0) Line(" ", "Max Concurrent", Number(spec.MaxConcurrent));
        Line(" ", "Member Group", spec.Members.Group);
        if (spec.Members.MaxUnavailable > 0) Line(" ", "Max Unavailable", Number(spec.Members.MaxUnavailable));
        if (spec.Schedule is { } schedule) Line(" ", "Schedule", $"{schedule.Cron} {schedule.TimeZone}".TrimEnd());
        if (service.Job is { } job) Write(job);
        if (!spec.DependsOn.IsEmpty) Line("", "Depends On", string.Join(' ', spec.DependsOn.Select(dependency => dependency.Service)));
        foreach (RouteSpec route in spec.Routes) Line("", "Route", RouteSyntax.Format(route));
        if (service.Update is { } update) Write(update);
        Line(" ", "Step", Explanations.TrialText.StepOf(service, time));
        Write(spec.Placement);
        if (!spec.Mode.IsJob())
        {
            Write("UpdateConfig", spec.Update);
            Write("RollbackConfig", spec.Rollback);
        }

        Write(spec.Container);
        Write(spec.Resources);
        if (!spec.Networks.IsEmpty) Line("", "Networks", string.Join(' ', spec.Networks.Select(network => network.Name)));
        Line("", "Endpoint Mode", PolicyNames.Of(spec.EndpointMode));
        foreach (PortSpec port in service.AllPorts()) Write(port);
    }

    private void Write(ScalingPolicy policy)
    {
        Line(" ", "Range", ScalingSyntax.FormatRange(policy));
        if (policy.Targets != default) Line(" ", "Scale On", ScalingSyntax.Format(policy.Targets));
        foreach (ScheduledReplicas entry in policy.Schedule)
            Line(" ", "Scale At", $"{ScalingSyntax.Format(entry)} {policy.TimeZone}".TrimEnd());
        if (policy.Targets != default) Line(" ", "Scale Down Delay", GoDuration.Format(policy.DownDelay));
        if (policy.Min == 0) Line(" ", "Idle Time", GoDuration.Format(policy.IdleTime));
    }

    private static string Number(long number) => number.ToString(CultureInfo.InvariantCulture);

    private void Write(JobStatus job)
    {
        output.WriteLine("JobStatus:");
        string state = job.Present is { } run ? $", {run.State.ToString().ToLowerInvariant()}" : "";
        Line(" ", "Last Run", HumanText.Ago(job.StartedAt, time) + state);
        if (!job.NextAt.IsNone) Line(" ", "Next Run", HumanText.Minute(job.NextAt));
        Line(" ", "Message", job.Message);
    }

    private void Write(UpdateStatus update)
    {
        output.WriteLine("UpdateStatus:");
        Line(" ", "State", PolicyNames.Of(update.State));
        Line(" ", "Started", HumanText.Ago(update.StartedAt, time));
        Line(" ", "Completed", HumanText.Ago(update.CompletedAt, time));
        Line(" ", "Message", update.Message);
    }

    private void Write(Placement placement)
    {
        if (placement == new Placement()) return;
        output.WriteLine("Placement:");
        Line(" ", "Constraints", string.Join(", ", placement.Constraints));
        Line(" ", "Preferences", string.Join(", ", placement.SpreadOver.Select(key => "spread=" + key)));
        if (placement.MaxReplicasPerNode > 0) Line(" ", "Max Replicas Per Node", Number(placement.MaxReplicasPerNode));
        if (placement.Priority != 0) Line(" ", "Priority", Number(placement.Priority));
        Line(" ", "Platforms", string.Join(", ", placement.Platforms));
    }

    private void Write(string title, UpdatePolicy policy)
    {
        output.WriteLine($"{title}:");
        if (policy.Strategy != UpdateStrategy.Rolling)
        {
            Line(" ", "Strategy", PolicyNames.Of(policy.Strategy));
            if (policy.Strategy == UpdateStrategy.Canary)
                Line(" ", "Steps", PolicyNames.OfSteps(policy.StepsOrDefault()));
            Line(" ", "Pause", GoDuration.Format(policy.PauseOrDefault()));
        }

        Line(" ", "Parallelism", Number(policy.Parallelism));
        if (policy.Delay > TimeSpan.Zero) Line(" ", "Delay", GoDuration.Format(policy.Delay));
        Line(" ", "On failure", PolicyNames.Of(policy.FailureAction));
        Line(" ", "Monitoring Period", GoDuration.Format(policy.Monitor));
        Line(" ", "Max failure ratio", policy.MaxFailureRatio.ToString(CultureInfo.InvariantCulture));
        if (policy.Strategy == UpdateStrategy.Rolling) Line(" ", "Order", PolicyNames.Of(policy.Order));
        if (policy.ProgressDeadline is { } deadline) Line(" ", "Progress Deadline", GoDuration.Format(deadline));
    }

    private void Write(ContainerSpec container)
    {
        output.WriteLine("ContainerSpec:");
        Line(" ", "Image", container.Image);
        Line(" ", "Command", container.IsEntrypointCleared ? "\"\"" : string.Join(' ', container.Command));
        Line(" ", "Args", string.Join(' ', container.GivenArgs()));
        Line(" ", "Env", string.Join(' ', container.Env));
        Line(" ", "Dir", container.WorkingDirectory);
        Line(" ", "User", container.User);
        Line(" ", "Hostname", container.Hostname);
        if (container.DrainPeriod is { } drain) Line(" ", "Drain Period", GoDuration.Format(drain));
        if (container.HealthCheck is { } check) Line(" ", "Healthcheck", check.Test.IsEmpty ? "as the image says" : string.Join(' ', check.Test));
        if (container.Readiness is { } readiness) Line(" ", "Readiness", string.Join(' ', readiness.Test));
        if (container.PrimaryCheck is { } primary) Line(" ", "Primary Check", string.Join(' ', primary.Test));
        Privileges privileges = container.Privileges;
        if (privileges.IsUnconfined) Line(" ", "Seccomp", "unconfined");
        if (privileges.SeccompProfile.Length > 0) Line(" ", "Seccomp", ProfileSummary.Of(privileges.SeccompProfile));
        Line(" ", "AppArmor", privileges.AppArmorProfile);
        foreach (Mount mount in container.Mounts)
            Line(" ", "Mount", $"{mount.Target} {mount.Type.ToString().ToLowerInvariant()} {mount.Source}".TrimEnd());
        foreach (SecretReference file in container.Secrets)
            Line(" ", file.Kind.ToString(), file.IsVariable ? $"{file.Name} as the variable {file.Variable}" : $"{file.Name} at {file.Target}");
    }

    private void Write(ResourceRequirements resources)
    {
        if (resources == new ResourceRequirements()) return;
        output.WriteLine("Resources:");
        Write("Reservations", resources.Reservations);
        foreach (GenericResource one in resources.Generic) Line(" ", "Generic Reservation", one.ToString());
        Write("Limits", resources.Limits);
        if (resources.PidsLimit > 0) Line("  ", "PIDs", Number(resources.PidsLimit));
    }

    private void Write(string title, Resources amount)
    {
        if (amount == default) return;
        output.WriteLine($" {title}:");
        if (amount.NanoCpus > 0) Line("  ", "CPU", CpuCount.Format(amount.NanoCpus));
        if (amount.MemoryBytes > 0) Line("  ", "Memory", ByteSize.Format(amount.MemoryBytes));
    }

    private void Write(PortSpec port)
    {
        output.WriteLine("Port:");
        if (port.PublishedPort > 0) Line(" ", "PublishedPort", Number(port.PublishedPort));
        Line(" ", "Protocol", PortSyntax.Name(port.Protocol));
        Line(" ", "TargetPort", Number(port.TargetPort));
        Line(" ", "PublishMode", port.Mode == PublishMode.Host ? "host" : "ingress");
        Line(" ", "Affinity", port.KeepsClients ? PortSyntax.ClientAffinity : null);
        Line(" ", "Address", port.AddressText);
        Line(" ", "Allow", string.Join(", ", port.Restriction?.Allow ?? []));
        Line(" ", "Policy", port.IsLocalOnly ? PortSyntax.LocalPolicy : null);
        Line(" ", "Taken by a program on", string.Join(", ", closed.NodesOf(port)));
    }

    /// <summary>Omits empty values.</summary>
    private void Line(string indent, string name, string? value)
    {
        if (!string.IsNullOrEmpty(value)) output.WriteLine($"{indent}{name}:\t{Visible.Value(value)}");
    }
}
