Cluster.Cli.Interop.IgnoreSystemRoots();
return await CliProgram.RunAsync(args, CliContext.ForProcess(), CancellationToken.None);
