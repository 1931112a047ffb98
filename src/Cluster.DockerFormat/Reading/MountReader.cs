using Cluster.Model.Parsing;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Model.Volumes;

namespace Cluster.DockerFormat.Reading;

public static class MountReader
{
    public static Mount Read(JsonFields json)
    {
        json.Only("Consistency", "default", "consistent", "cached", "delegated"); // they differ on other systems than Linux only
        JsonFields bind = json.Object("BindOptions"), volume = json.Object("VolumeOptions"), tmpfs = json.Object("TmpfsOptions");
        Mount mount = new()
        {
            Type = json.Text("Type").ToLowerInvariant() switch
            {
                "bind" => MountType.Bind,
                "volume" => MountType.Volume,
                "tmpfs" => MountType.Tmpfs,
                "image" => MountType.Image,
                "cluster" => MountType.Cluster,
                _ => throw json.Wrong("Type", "bind, volume, tmpfs, image or cluster"),
            },
            Source = json.Text("Source"),
            Target = json.Text("Target"),
            ReadOnly = json.Flag("ReadOnly"),
            Propagation = bind.Text("Propagation") is { Length: > 0 } propagation ? propagation : null,
            CreatesSource = bind.Flag("CreateMountpoint"),
            NoCopy = volume.Flag("NoCopy"),
            IsExternal = volume.Flag("External"),
            VolumeLabels = volume.Map("Labels"),
            Subpath = volume.Text("Subpath") is { Length: > 0 } part ? part : json.Object("ImageOptions").Text("Subpath"),
            TmpfsSizeBytes = tmpfs.Number("SizeBytes"),
            TmpfsMode = tmpfs.CountOrNull("Mode") is > 0 and var mode ? mode : null,
        };
        mount = WithDriverOptions(mount, volume.Object("DriverConfig"));
        foreach (IEnumerable<string> option in tmpfs.Lists("Options"))
            mount = TmpfsSyntax.WithOption(mount, string.Join('=', option)).OrRefuse(tmpfs.PathOf("Options"));
        return mount;
    }

    private static Mount WithDriverOptions(Mount mount, JsonFields driver)
    {
        driver.Only("Name", "local");
        foreach ((string key, string value) in driver.Map("Options").Items)
            mount = LocalVolumeOptions.Apply(mount, key, value).OrRefuse(driver.PathOf("Options"));
        return mount;
    }
}
