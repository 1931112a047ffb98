using System.Globalization;
using Cluster.Api.V1;
using Cluster.Client.Services;

namespace Cluster.Cli.Services;

/// <summary><c>service scale</c>: sets the number of replicas, then waits until that many run.</summary>
internal sealed class ServiceScaleCommand : CliCommand
{
    private readonly Option<bool> _detach;
    private readonly Option<TimeSpan?> _timeout = TimeoutFlag.Create();
    private readonly Argument<string[]> _targets;

    public ServiceScaleCommand(CliContext context)
        : base(context, "scale", "Set the number of replicas of services, such as: cluster service scale web=5")
    {
        _detach = Switch("--detach", "Do not wait until the tasks are running", "-d");
        Add(_timeout);
        _targets = OneOrMore("SERVICE=REPLICAS", "Service name, id or id prefix, and a number of replicas");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        List<Service> changed = [];
        foreach ((string service, int replicas) in flags.GetRequiredValue(_targets).Select(Parse).ToList())
        {
            changed.Add(await ServiceChange.ScaleAsync(daemon, service, replicas, ct));
            await Output.WriteLineAsync($"{service} scaled to {replicas}");
            if (changed[^1].Spec.Scaling is not null)
                await Context.Error.WriteLineAsync($"note: {service} has a range of replicas, and keeps autoscaling; "
                    + $"'cluster service update --replicas {replicas} {service}' sets a fixed number");
        }

        await Output.FlushAsync(ct);
        if (!flags.GetValue(_detach)) await ServiceWaiter.WaitForScalingAsync(daemon, Context, changed, flags.GetValue(_timeout), ct);
    }

    private static (string Service, int Replicas) Parse(string target)
    {
        int equals = target.LastIndexOf('=');
        return equals > 0 && int.TryParse(target.AsSpan(equals + 1), NumberStyles.None, CultureInfo.InvariantCulture, out int replicas)
            ? (target[..equals], replicas)
            : throw new CliException($"'{target}' is not SERVICE=REPLICAS, such as web=5");
    }
}
