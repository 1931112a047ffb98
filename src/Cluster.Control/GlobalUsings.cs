// Namespaces that nearly every file of this project uses.
global using Cluster.Model;
global using Cluster.Model.Health;
global using Cluster.Model.Ids;
global using Cluster.Model.Members;
global using Cluster.Model.Objects;
global using Cluster.Model.Specs;
global using Cluster.Model.States;
global using Cluster.Model.Time;
global using Cluster.Model.Volumes;
global using Cluster.Store;
