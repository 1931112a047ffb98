// The model types, which nearly every file of this project uses.
global using Cluster.Agent.Runtime;
global using Cluster.Model.Ids;
global using Cluster.Model.Specs;
