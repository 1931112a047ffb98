// Everything in this project turns records into JSON.
global using System.Text.Json.Nodes;
global using Cluster.Api.Codec;
global using Cluster.Model.Parsing;
