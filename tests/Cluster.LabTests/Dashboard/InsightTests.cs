using Cluster.LabTests.Labs;
using Cluster.LabTests.Network.Hosts;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Dashboard;

/// <summary>The page shows what real nodes tell, and its terminal understands the sequences of real programs.</summary>
[Collection(ClientLabCollection.Name)]
public sealed class InsightTests(SmallLabFixture fixture, ITestOutputHelper output)
{
    private const string Service = "traced";

    /// <summary>Returns the cases that fail. The screen has 6 columns and 3 rows.</summary>
    private const string TerminalCases = """
        return import('./emulator.js').then(({Screen, sequenceOf, pasteOf}) => {
          const after = (text, reply) => {
            const screen = new Screen(6, 3, reply);
            for (const character of text.replaceAll('^', '\x1b')) screen.write(character);
            return screen;
          };
          const resized = after('1\r\n2\r\n345');
          resized.resize(2, 2);
          let position;
          after('ab^[6n', answer => position = answer);
          const cases = {
            wraps: [after('abcdefg').text, 'abcdef\ng'],
            fullLine: [after('abcdef\r\ng').text, 'abcdef\ng'],
            scrolls: [after('1\r\n2\r\n3\r\n4').text, '2\n3\n4'],
            region: [after('1\r\n2\r\n3^[1;2r^[2H\nx').text, '2\nx\n3'],
            reverse: [after('1\r\n2^[H^Mx').text, 'x\n1\n2'],
            erases: [after('abc\r\ndef^[1;2H^[J').text, 'a'],
            edits: [after('abcd^[2G^[P^[2@').text, 'a  cd'],
            lines: [after('1\r\n2\r\n3^[H^[M^[2H^[L').text, '2\n\n3'],
            alternate: [after('$ vi^[?1049h^[2J^[Htext^[?1049l!').text, '$ vi!'],
            skips: [after('^]0;title\x07^[>4;2m^P+q^\\^[2 qa').text, 'a'],
            wide: [after('abcde漢').text, 'abcde\n漢'],
            boxes: [after('^(0lqk^(Bq').text, '┌─┐q'],
            colours: [after('^[1;31;48;5;200mx').style, {bold: true, colour: 1, ground: 200}],
            trueColour: [after('^[4;38;2;1;2;3;24mx').style, {colour: [1, 2, 3]}],
            resizes: [[resized.text, resized.scrolledOut.length], ['2\n34', 1]],
            position: [position, '\x1b[1;3R'],
            arrows: [[sequenceOf({key: 'ArrowUp'}, false), sequenceOf({key: 'ArrowUp'}, true)], ['\x1b[A', '\x1bOA']],
            control: [sequenceOf({key: 'c', ctrlKey: true}), '\x03'],
            leaves: [sequenceOf({key: 'Tab', shiftKey: true}), null],
            pastes: [pasteOf('a\x1b[201~\nb', true), '\x1b[200~a[201~\rb\x1b[201~'],
          };
          return Object.entries(cases).filter(([, [got, wanted]]) => JSON.stringify(got) !== JSON.stringify(wanted))
            .map(([name, [got]]) => `${name}: ${JSON.stringify(got)}`).join('\n');
        })
        """;

    [Fact]
    public async Task Shows_a_way_a_timeline_and_figures() => await fixture.RunAsync(output, async (lab, ct) =>
    {
        string[] create =
            ["service", "create", "--name", Service, "--replicas", "2", "--publish", "8097:80", "lab/web:1"];
        (await lab.ClusterAsync(create, ct)).OrThrow();
        var id = (await lab.ClusterAsync(["service", "inspect", "--format", "{{.ID}}", Service], ct)).OrThrow()
            .Output.Trim();
        var manager = lab.Managers[0];
        var program = (await lab.ExecuteAsync(manager, ["which", "cluster"], ct)).OrThrow().Output;
        using var place = await NamespaceThread.StartAsync("insight", lab.LanNamespace);
        await using var dashboard = await RunningProgram.StartAsync(
            place, program, ["--socket", $"{lab.RunDirectory}/{manager}/clusterd.sock", "dashboard"], "http://", ct);
        await using var browser = await Browser.StartAsync(place, ct);
        await browser.VisitAsync($"{dashboard.Greeting}#/services/{id}/way", "Request path", ct);
        await browser.ShowsAsync($"{Service}.1", ct);
        await browser.ShowsAsync($"{Service}.2", ct);
        await browser.ShowsAsync("50 %", ct);
        await browser.ClickAsync("//request-way//a[starts-with(@href, '#/tasks/')]", ct);
        await browser.ShowsAsync("Accepted by the node", ct);
        await browser.ShowsAsync("Running", ct);
        await browser.ShowsAsync("iB used", ct);
        await browser.ClickAsync($"//nav/a[.='{Service}']", ct);
        await browser.HasAsync("//td[@data-name='Memory'][contains(., 'iB')]", ct);

        // A module that has failed to load stays missing until the page is loaded again.
        const string NotLoaded = "Failed to fetch";
        var failures = "";
        await Eventually.HoldsAsync("the emulator loads", Eventually.Patience, async token =>
        {
            await browser.VisitAsync(dashboard.Greeting, "Overview", token);
            failures = await browser.RunAsync($"{TerminalCases}.catch(String)", token);
            return failures.Contains(NotLoaded, StringComparison.Ordinal) ? failures : null;
        }, ct);
        Assert.Equal("", failures);
        (await lab.ClusterAsync(["service", "rm", "--wait", Service], ct)).OrThrow();
    }, more: TimeSpan.FromMinutes(10));
}
