// Only 'login' verifies a public certificate, that of the dashboard.
if (OperatingSystem.IsLinux() && !args.Contains("login")) Cluster.Client.Interop.IgnoreSystemRoots();
using IDisposable? console = OperatingSystem.IsWindows() ? new Cluster.Cli.Terminals.WindowsConsole() : null;
return await CliProgram.RunAsync(args, ProcessContext.Create(), CancellationToken.None);
