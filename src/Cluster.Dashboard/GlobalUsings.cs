// The page's requests and responses are JSON.
global using System.Text.Json.Nodes;
global using Cluster.Api.Calls;
global using Cluster.Api.Codec;
global using Cluster.DockerFormat;
global using Cluster.Model.Parsing;
// The API has a message of the same name.
global using Task = System.Threading.Tasks.Task;
