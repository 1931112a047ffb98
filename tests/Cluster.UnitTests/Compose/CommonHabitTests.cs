using Cluster.Compose;
using Cluster.Model.Parsing;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Xunit;

namespace Cluster.UnitTests.Compose;

/// <summary>Lines of public Compose files that Docker accepts, with the values that Docker gives them.</summary>
public sealed class CommonHabitTests
{
    private readonly ComposeDirectory _directory = new();

    [Theory]
    [InlineData("grep 'x$' && echo $? $1 $(date)", "grep 'x$' && echo $? $1 $(date)")]
    [InlineData("${NO:-$2y$05$}", "$2y$05$")]
    [InlineData("20_000_000", "20000000")]
    [InlineData("-1_0.5", "-10.5")]
    [InlineData("0x1F", "31")]
    [InlineData("0b101", "5")]
    [InlineData("'1_000'", "1_000")]
    [InlineData("!!str 0x1F", "0x1F")]
    [InlineData("0755", "0755")]
    [InlineData("1.10", "1.10")]
    [InlineData("0x52908400098527886E0F7030069857D2E4169EE7", "0x52908400098527886E0F7030069857D2E4169EE7")]
    public void Gives_a_variable_its_value(string written, string expected) =>
        Assert.Equal([$"A={expected}"], _directory.Service($"environment:\n  A: {written}").Container.Env);

    [Fact]
    public void Reads_colons_and_dollar_signs_in_files_of_variables()
    {
        _directory.Files["/srv/app/a.env"] = "A: b=c\nLog:Level=Debug\nPW=abc$\nURL=http://x: y";
        Assert.Equal(
            ["A=b=c", "Log:Level=Debug", "PW=abc$", "URL=http://x: y"],
            _directory.Service("env_file: a.env").Container.Env);
    }

    [Fact]
    public void Takes_an_empty_value_for_an_absent_key()
    {
        string[] keys =
        [
            "platform", "runtime", "network_mode", "restart", "ipc", "pid", "cgroup", "userns_mode", "uts", "isolation",
            "pull_policy", "command",
        ];
        Assert.All(keys, key => Assert.Equal(_directory.Service(""), _directory.Service($"{key}: ${{NO:-}}")));
    }

    [Theory]
    [InlineData("always", RestartCondition.Any)]
    [InlineData("unless-stopped", RestartCondition.Any)]
    [InlineData("no", RestartCondition.None)]
    public void Takes_the_words_of_restart_as_a_condition(string word, RestartCondition expected) =>
        Assert.Equal(
            expected, _directory.Service($"deploy: {{restart_policy: {{condition: {word}}}}}").Restart.Condition);

    [Theory]
    [InlineData("'0:80'", "*:->80/tcp")]
    [InlineData("{target: 80, published: 0}", "*:->80/tcp")]
    [InlineData("{target: 80, published: '${NO:-}'}", "*:->80/tcp")]
    [InlineData("'127.0.0.1:3000:80'", "127.0.0.1:3000->80/tcp")]
    [InlineData("'127.0.0.1:3000:80', '[::1]:3000:80'", "127.0.0.1:3000->80/tcp")]
    [InlineData("'127.0.0.1:0:53/udp'", "127.0.0.1:->53/udp")]
    [InlineData("{target: 80, published: 81, host_ip: 127.0.0.1}", "127.0.0.1:81->80/tcp")]
    public void Reads_a_port(string written, string expected)
    {
        PortSpec port = Assert.Single(_directory.Service($"ports: [{written}]").Ports);
        Assert.Equal(expected, PortSyntax.Format(port));
        Assert.Equal([port], PortSyntax.Parse(PortSyntax.Write(port)).Value);
    }

    [Theory]
    [InlineData("10.0.0.5:5432:5432", "10.0.0.5:5432->5432/tcp")]
    [InlineData("'[fd00::/64]:53:53/udp'", "[fd00::/64]:53->53/udp")]
    [InlineData("'eth1::80'", "eth1:->80/tcp")]
    [InlineData("{target: 80, host_ip: 127.0.0.1, x-cluster-address: 10.0.0.0/24}", "10.0.0.0/24:->80/tcp")]
    [InlineData("{target: 80, x-cluster-allow: [10.0.0.0/8, 'fd00::1']}", "*:->80/tcp (allow 10.0.0.0/8 fd00::1)")]
    public void Keeps_a_private_port_in_the_printed_document(string written, string expected)
    {
        string printed = new ComposeDirectory { Document = DocumentForm.Replaced }.Read(ComposeDirectory.Around($"ports: [{written}]")).Document!;
        Assert.Equal(expected, PortSyntax.Format(Assert.Single(_directory.Stack(printed).Services[0].Ports)));
    }

    [Theory]
    [InlineData("'${NO:-}:5300:80'", "the address is empty, so port 5300:80 is public")]
    [InlineData("'${NO:-}::80'", "the address is empty, so port 80 is public")]
    [InlineData("{target: 80, published: 5300, host_ip: '${NO:-}'}", "the address is empty, so port 5300:80 is public")]
    [InlineData("{target: 80, host_ip: '', x-cluster-allow: 10.0.0.2}", "the address is empty, so port 80 is open on all addresses")]
    [InlineData("{target: 80, host_ip: '', x-cluster-address: eth1}", null)]
    [InlineData("'${NO:-0.0.0.0}:5300:80'", null)]
    [InlineData("'${NO:-}:80'", null)]
    public void Warns_of_a_port_whose_address_is_empty(string written, string? expected)
    {
        ComposeResult result = _directory.Read(ComposeDirectory.Around($"ports: [{written}]"));
        Assert.Single(result.Stack!.Services[0].Ports);
        Assert.Equal(expected, result.Warnings.SingleOrDefault()?.Message.Split(": ")[0]);
    }

    [Fact]
    public void Keeps_the_address_of_a_port_in_the_printed_document()
    {
        string text = ComposeDirectory.Around("ports: ['127.0.0.1:3000:80', {target: 81, host_ip: 127.0.0.1}]");
        string printed = new ComposeDirectory { Document = DocumentForm.Replaced }.Read(text).Document!;
        Assert.Equal([true, true], _directory.Stack(printed).Services[0].Ports.Select(port => port.IsLoopbackOnly));
    }

    [Fact]
    public void Takes_an_empty_name_of_a_network_for_none() => Assert.Equal(
        "app_default",
        _directory.Stack("services: {a: {image: a}}\nnetworks: {default: {name: '${NO:-}'}}").Networks[0].Name);

    [Fact]
    public void Builds_dependencies_first_and_prints_contexts_of_other_directories_in_full()
    {
        const string Text = "include: [lib/c.yml]\nservices: {a: {build: ., depends_on: [z]}}";
        ComposeDirectory printing = new() { Document = DocumentForm.Replaced };
        printing.Files["/srv/app/lib/c.yml"] = "services: {z: {build: {target: t}}}";
        ComposeResult result = printing.Read(Text, "services: {a: {build: {args: [A=1]}}}");
        Assert.All([result, _directory.Read(result.Document!)], read => Assert.Equal(
            ["app-z /srv/app/lib t ", "app-a /srv/app  1"],
            read.Builds.Select(build => $"{build.Image} {build.Context} {build.Target} {build.Arguments.Get("A")}")));
    }

    [Fact]
    public void Publishes_the_range_of_a_telephone_server() =>
        Assert.Equal(2001, _directory.Service("ports: ['10000-12000:10000-12000/udp']").Ports.Count);

    [Theory]
    [InlineData("user: '${UID:-}:${GID:-}'", "export UID")]
    [InlineData("security_opt: ['label:user:USER']", "no SELinux labels")]
    [InlineData("deploy: {placement: {preferences: [{spread: node.id}]}}", "always spread over nodes")]
    [InlineData("healthcheck: {test: [CMD-SHELL, pg_isready, -U, postgres]}", "runs only 'pg_isready'")]
    public void Accepts_with_a_warning(string line, string warning)
    {
        ComposeResult result = _directory.Read(ComposeDirectory.Around(line));
        Assert.Empty(result.Errors);
        Assert.Contains(warning, Assert.Single(result.Warnings).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("{driver_opts: {com.docker.network.enable_ipv6: 'false'}}", "enable_ipv6 of the network decides")]
    [InlineData("{ipam: {config: [{subnet: 'fd00:5::/64'}]}}", "without enable_ipv6: true")]
    [InlineData("{external: true, driver: overlay}", "an external network is used as it is")]
    public void Accepts_a_network_with_a_warning(string network, string warning)
    {
        ComposeResult result =
            _directory.Read($"version: '1.0'\nservices: {{a: {{image: a}}}}\nnetworks: {{default: {network}}}");
        Assert.Empty(result.Errors);
        Assert.Contains(warning, Assert.Single(result.Warnings).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("bridge", "app_default")]
    [InlineData("bridge, own", "app_own")]
    public void Needs_no_network_for_the_bridge_of_Docker(string networks, string expected) => Assert.Equal(
        expected,
        Assert.Single(_directory.Stack(
            ComposeDirectory.Around($"networks: [{networks}]") + "\nnetworks: {bridge: {external: true}, own: {}}")
            .Services[0].Networks).Name);

    [Theory]
    [InlineData("", true)]
    [InlineData(", bind: {create_host_path: false}", false)]
    public void Creates_the_source_of_a_long_bind_by_default(string more, bool expected) => Assert.Equal(
        expected, _directory.Service($"volumes: [{{type: bind, source: /a, target: /a{more}}}]")
            .Container.Mounts[0].CreatesSource);

    [Fact]
    public void Replaces_a_tmpfs_of_an_earlier_file_and_exports_its_options()
    {
        StackSpec stack = _directory.Stack(
            ComposeDirectory.Around("tmpfs: /data:size=1m"),
            ComposeDirectory.Around("tmpfs: ['/data:mode=755,uid=1009,exec']"));
        Assert.Equal(
            ["mode=755", "exec", "uid=1009"], TmpfsSyntax.OptionsOf(Assert.Single(stack.Services[0].Container.Mounts)));
        Assert.Equal(stack, _directory.Stack(Cluster.Compose.Export.ComposeWriter.Write(stack)));
    }

    [Fact]
    public void Orders_the_start_by_links_unless_they_form_a_circle() => Assert.Equal(
        ["app_b", "app_c", ""],
        _directory.Stack(
            "services: {a: {image: i, links: [b]}, b: {image: i, links: ['c:db']}, c: {image: i, links: [a]}}")
            .Services.Select(service => string.Join(' ', service.DependsOn.Select(other => other.Service))));

    [Theory]
    [InlineData("services:\n  web:\n    image:\u00A0a\n", "stack.yml:3:11: a no-break space (U+00A0)")]
    [InlineData("services:\n  web:\n\u00A0\u00A0  image: a\n", "stack.yml:3:1: a no-break space")]
    [InlineData("```yaml\nservices: {web: {image: a}}\n```", "stack.yml:1:1: ``` marks code")]
    public void Names_a_character_from_a_web_page(string text, string expected) =>
        Assert.StartsWith(expected, _directory.Read(text).Errors[0].ToString(), StringComparison.Ordinal);
}
