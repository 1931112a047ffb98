using System.CommandLine.Parsing;
using Cluster.Api.V1;
using Cluster.Cli.Ssh;
using Cluster.Client.Ssh;
using Cluster.Setup;

namespace Cluster.Cli.Setup;

/// <summary>The arguments and flags with which <c>node init</c> sets up other machines instead of this one.</summary>
internal sealed class SshInit
{
    private const string EncryptionFlag = "--encrypt-traffic";

    private readonly SetupFlags _setup;
    private readonly Option<int?> _managers = new("--managers")
    {
        Description = "How many of the first SSH addresses become managers (default: 3, or 1 with fewer than three)",
    };

    private readonly Argument<string[]> _addresses = SshFlags.CreateAddresses(
        $"Machines to check, install and join instead of this one, with {EncryptionFlag} by default; "
            + "--context names the context that is saved for them"
    );

    public SshInit(Command command, NodeFlags node)
    {
        _setup = new SetupFlags(command, node);
        _addresses.HelpName = _addresses.Name;
        command.Add(_managers);
        command.Add(_addresses);
    }

    /// <summary>Returns false if no address is given, so that the command is about this machine.</summary>
    public async Task<bool> TryRunAsync(
        CliContext context,
        ParseResult flags,
        InitRequest request,
        CancellationToken ct
    )
    {
        SshAddress[] addresses = SshAddress.ParseAll(flags.GetValue(_addresses) ?? []);
        if (addresses.Length == 0)
        {
            Option? given = _setup
                .All.Append(_managers)
                .FirstOrDefault(flag => flags.GetResult(flag) is { Implicit: false });
            return given is null
                ? false
                : throw new CliException($"{given.Name} needs the machines to set up, each as {SshAddress.Form}");
        }

        if (request.ForceNewCluster)
        {
            throw new CliException("--force-new-cluster takes no SSH addresses: run it on the surviving manager");
        }

        bool isEncryptionGiven = flags.CommandResult.Children.Any(static given =>
            given is OptionResult { Implicit: false, Option.Name: EncryptionFlag }
        );
        if (!isEncryptionGiven)
        {
            request.Spec.EncryptTraffic = true;
        }

        int managers = SetupRules.CountManagers(addresses.Length, flags.GetValue(_managers));
        ClusterSetup setup = new(context, await _setup.ReadAsync(context, flags, addresses, ct), request)
        {
            ManagerCount = managers,
            ContextName = ConnectionChoice.ContextNamedIn(flags),
        };
        await setup.RunAsync(ct);
        await ConnectionChoice.WarnIfOverriddenAsync(context);
        return true;
    }
}
