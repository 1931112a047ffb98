// Namespaces that nearly every file of this project uses.
global using System.Text.Json.Nodes;
global using Cluster.Api.Calls;
global using Cluster.Api.Codec;
global using Cluster.Api.Errors;
global using Cluster.Client.CommandLine;
global using Cluster.Client.Connection;
global using Cluster.Client.Output;
global using Cluster.DockerFormat;
global using Cluster.Model.Parsing;
// The API has a message of the same name.
global using Task = System.Threading.Tasks.Task;
