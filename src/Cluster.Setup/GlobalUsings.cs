// Namespaces that nearly every file of this project uses.
global using System.Text.Json.Nodes;
global using Cluster.Api.Calls;
global using Cluster.Api.Codec;
global using Cluster.Api.Errors;
global using Cluster.Cli.CommandLine;
global using Cluster.Cli.Connection;
global using Cluster.Cli.Output;
global using Cluster.Model.Parsing;
// The API has a message of the same name.
global using Task = System.Threading.Tasks.Task;
