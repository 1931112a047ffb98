if (OperatingSystem.IsLinux()) Cluster.Cli.Interop.IgnoreSystemRoots();
using IDisposable? console = OperatingSystem.IsWindows() ? new Cluster.Cli.Terminals.WindowsConsole() : null;
return await CliProgram.RunAsync(args, CliContext.ForProcess(), CancellationToken.None);
