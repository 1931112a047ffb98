// Namespaces that every route uses.
global using System.Text.Json.Nodes;
global using Cluster.Api.Codec;
global using Cluster.DockerApi.Connection;
global using Cluster.DockerApi.Http;
global using Cluster.DockerFormat;
global using Cluster.DockerFormat.Reading;
global using Cluster.Model;
global using Cluster.Model.Parsing;
// The API has a message of the same name.
global using Task = System.Threading.Tasks.Task;
