using Cluster.LabTests.Labs;

namespace Cluster.LabTests.Databases.Clients;

/// <summary>
/// A service on an application's network that keeps writing to it by name, and records each acknowledged write. The
/// record is a file of this machine, so it survives any fault of the client's node. The clients are in scripts/.
/// </summary>
internal sealed class RecordingClient(LabScript lab, Application application)
{
    private const int ErrorsShown = 10;

    public Application Application => application;

    public string Service => $"{application.Stack}-client";

    private string RecordsDirectory => $"{lab.StateDirectory}/{Service}";

    private string Program => $"/scripts/{application.Stack}";

    /// <summary>Starts it with an empty record. The application must be deployed, as by <c>deploy/lab stack</c>.</summary>
    /// <param name="constraint">Where it runs, such as <c>node.hostname==m1</c>.</param>
    /// <param name="ct">Cancels the wait for the first write.</param>
    public async Task StartAsync(string constraint, CancellationToken ct)
    {
        (await lab.RunAsync(["images", application.ClientImageStack], ct)).OrThrow();
        Directory.CreateDirectory(RecordsDirectory);
        File.Delete($"{RecordsDirectory}/log");
        string[] create =
        [
            "service",
            "create",
            "--quiet",
            "--init",
            $"--name={Service}",
            $"--constraint={constraint}",
            $"--network={application.Stack}_default",
            $"--secret=source={application.PasswordSecret},env=PASSWORD",
            $"--mount=type=bind,src={lab.Top}/tests/Cluster.LabTests/Databases/Clients/scripts,dst=/scripts,readonly",
            $"--mount=type=bind,src={RecordsDirectory},dst=/records,data=scratch",
            application.ClientImage,
            "/scripts/record",
            Program,
        ];
        (await lab.ClusterAsync(create, ct)).OrThrow();
        await WritesAgainAsync(ct);
    }

    public WriteLog ReadLog() => WriteLog.Read($"{RecordsDirectory}/log");

    /// <summary>Waits for a write that is acknowledged from now on.</summary>
    public Task WritesAgainAsync(CancellationToken ct)
    {
        TimeSpan start = WriteLog.Now;
        return Eventually.HoldsAsync(
            $"{application.Stack} acknowledges a write",
            Eventually.Patience,
            _ =>
            {
                WriteLog log = ReadLog();
                bool hasWritten = log.Writes.Count > 0 && log.Writes[^1].At > start;
                return Task.FromResult(hasWritten ? null : string.Join('\n', log.Errors.TakeLast(ErrorsShown)));
            },
            ct
        );
    }

    /// <summary>Returns the acknowledged writes that the application does not have. Waits until it can be read.</summary>
    public async Task<IReadOnlyList<AcknowledgedWrite>> FindLostAsync(CancellationToken ct)
    {
        // The log first, because the client keeps writing.
        WriteLog log = ReadLog();
        HashSet<string> stored = [];
        await Eventually.HoldsAsync(
            $"{application.Stack} returns its records",
            Eventually.Patience,
            async token =>
            {
                CommandResult result = await RunAsync(["read"], token);
                stored = [.. result.Lines];
                return result.ExitCode == 0 ? null : result.Errors;
            },
            ct
        );
        return [.. log.Writes.Where(write => !stored.Contains(write.Id))];
    }

    /// <summary>Runs the client's script once more in its container.</summary>
    public Task<CommandResult> RunAsync(IEnumerable<string> arguments, CancellationToken ct) =>
        lab.ClusterAsync(["exec", Service, Program, .. arguments], ct);

    /// <summary>Call it before the stack is removed, whose network it uses.</summary>
    public async Task RemoveAsync(CancellationToken ct) =>
        (await lab.ClusterAsync(["service", "rm", "--wait", Service], ct)).OrThrow();
}
