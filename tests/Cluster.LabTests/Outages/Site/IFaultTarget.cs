namespace Cluster.LabTests.Outages.Site;

/// <summary>
/// The lab that a <see cref="FaultyLab"/> breaks. A failed command throws <see cref="InvalidOperationException"/>.
/// </summary>
internal interface IFaultTarget
{
    string Name { get; }

    bool IsSwarm { get; }

    /// <summary>Runs the lab's script, and returns its output.</summary>
    Task<string> RunAsync(string[] arguments);

    /// <summary>Runs a bash script on this machine, and returns its output.</summary>
    Task<string> ShellAsync(string script);

    /// <summary>Runs the product's command line on a manager, and returns its output.</summary>
    Task<string> ManageAsync(string line);

    /// <summary>Polls until the condition holds, or throws <see cref="TimeoutException"/>.</summary>
    Task UntilAsync(string condition, Func<Task<bool>> holds);

    string AddressOf(string host);
}
