// Namespaces that nearly every file of this project uses.
global using Cluster.Model;
global using Cluster.Model.Ids;
global using RaftMembership = Cluster.Raft.Members.Membership;
global using V1 = Cluster.Api.V1;
