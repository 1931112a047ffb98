using Cluster.Api.V1;
using Cluster.Client.Services;

namespace Cluster.Cli.Services;

/// <summary><c>service restart</c>: replaces all tasks of services without changing anything else.</summary>
internal sealed class ServiceRestartCommand : CliCommand
{
    private readonly Option<bool> _detach;
    private readonly Option<TimeSpan?> _timeout = TimeoutFlag.Create();
    private readonly Option<bool> _quiet;
    private readonly Argument<string[]> _services;

    public ServiceRestartCommand(CliContext context)
        : base(
            context,
            "restart",
            "Replace all tasks of services, with the same image and using their update settings; a job runs now"
        )
    {
        _detach = Switch("--detach", "Do not wait until the tasks are replaced", "-d");
        Add(_timeout);
        _quiet = Switch("--quiet", "Suppress progress output", "-q");
        _services = OneOrMore("SERVICE", "Service name, id or id prefix");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        // A mistyped name must not leave some services restarted and others not.
        List<Service> services = [];
        foreach (string name in flags.GetRequiredValue(_services))
        {
            services.Add((await daemon.GetServiceAsync(name, ct)).Service);
        }

        List<Service> changed = [];
        foreach (Service service in services.DistinctBy(static service => service.Id))
        {
            changed.Add(
                await ServiceChange.UpdateAsync(
                    daemon,
                    service.Id,
                    static spec => spec with { ForceUpdate = spec.ForceUpdate + 1 },
                    ct
                )
            );
            await Output.WriteLineAsync(service.Spec.Name);
        }

        await Output.FlushAsync(ct);
        if (!flags.GetValue(_detach))
        {
            await ServiceWaiter.WaitAsync(
                daemon,
                Context,
                flags.GetValue(_quiet),
                changed,
                flags.GetValue(_timeout),
                ct
            );
        }
    }
}
