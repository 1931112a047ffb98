// Namespaces that nearly every file of this project uses.
global using Cluster.Compose.Reading;
global using Cluster.Model;
global using Cluster.Model.Parsing;
global using Cluster.Model.Specs;
global using Cluster.Model.States;
