// Namespaces that nearly every file of this project uses.
global using Cluster.Agent.Runtime;
global using Cluster.Agent.Volumes;
global using Cluster.Containers;
global using Cluster.Model.Ids;
global using Cluster.Model.Specs;
