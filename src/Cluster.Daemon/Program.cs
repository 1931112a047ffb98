using System.CommandLine;
using Cluster.Containers.Logs;
using Cluster.Daemon;
using Cluster.Network.NameServer;
using Cluster.Proxy.Hosting;

if (args is [StandbyCollector.Option, var logs]) return await StandbyCollector.RunAsync(logs);
if (args is [ProxyProgram.Option, var directory, var program]) return await ProxyProgram.RunAsync(directory, program);
if (args is [NameServerProgram.Option, var run, var binary]) return await NameServerProgram.RunAsync(run, binary);

// To size its windows, the HTTP/2 client would follow each heartbeat with a ping. The daemon's clients set their windows themselves.
AppContext.SetSwitch("System.Net.SocketsHttpHandler.Http2FlowControl.DisableDynamicWindowSizing", true);

// The daemon controls its own shutdown timeout, which is long when containers stop with it.
InvocationConfiguration patient = new() { ProcessTerminationTimeout = Timeout.InfiniteTimeSpan };
return await DaemonCommand.Create().Parse(args).InvokeAsync(patient);
