using System.Text.Json.Nodes;
using Cluster.LabTests.Labs;
using Cluster.LabTests.Network.Hosts;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Dashboard;

/// <summary>The dashboard's terminal in Chromium, under the page's Content-Security-Policy.</summary>
[Collection(ClientLabCollection.Name)]
[Trait("Suite", "clients")]
public sealed class TerminalTests(SmallLabFixture fixture, ITestOutputHelper output)
{
    private const string Service = "terminal";
    private const string ShellEnded = "//task-shell//*[@class='shell-end']";
    private const string Rows = "//task-shell//*[contains(@class, 'xterm-rows')]/div";

    /// <summary>The limit is raised because the page's polling would fill the list.</summary>
    private const string RequestedFiles = """
        performance.setResourceTimingBufferSize(1e6);
        return performance.getEntriesByType('resource').map(entry => entry.name).join('\n');
        """;

    /// <summary>Observes what the page adds to xterm.js, in a terminal that has no command.</summary>
    private const string ObserveTerminal = """
        const {Terminal} = await import('./terminal.js');
        const seen = {violations: []};
        const reports = new ReportingObserver(list => seen.violations.push(...list), {types: ['csp-violation']});
        reports.observe();
        const sheetsBefore = document.adoptedStyleSheets.length;
        let sent = '';
        let onResize;
        const terminal = new Terminal(
          document.body, bytes => sent += new TextDecoder().decode(bytes), (...size) => onResize?.(size));
        const {xterm, element} = terminal;
        element.scrollIntoView();
        const write = text => new Promise(done => xterm.write(text, done));
        const sentBy = event => {
          sent = '';
          xterm.textarea.dispatchEvent(event);
          return sent;
        };
        const bubbling = {bubbles: true, cancelable: true};
        const press = (key, keyCode, modifiers) => {
          const text = sentBy(new KeyboardEvent('keydown', {key, keyCode, ...modifiers, ...bubbling}));
          sentBy(new KeyboardEvent('keyup', {key, keyCode, ...modifiers, ...bubbling}));
          return text;
        };
        const spanWith = async text => {
          for (;;) {
            const span = [...element.querySelectorAll('.xterm-rows span')].find(one => one.textContent === text);
            if (span) return span;
            await new Promise(requestAnimationFrame);
          }
        };

        await write('\x1b[31mred\x1b[38;2;1;2;3mrgb\x1b[m\x1b]8;;https://example.org\x07link\x1b]8;;\x07\r\n');
        seen.paletteColour = getComputedStyle(await spanWith('red')).color;
        seen.trueColour = getComputedStyle(await spanWith('rgb')).color;
        seen.linkDecoration = getComputedStyle(await spanWith('link')).textDecorationLine;
        await write('\u{1f600}');
        seen.emojiColumns = xterm.buffer.active.cursorX;

        seen.tab = press('Tab', 9);
        seen.shiftTab = press('Tab', 9, {shiftKey: true});
        seen.controlV = press('v', 86, {ctrlKey: true});
        seen.dictated = sentBy(new InputEvent('input', {inputType: 'insertText', data: 'word', ...bubbling}));

        const clipboardData = new DataTransfer();
        xterm.select(0, 0, 3);
        seen.controlCWithSelection = press('c', 67, {ctrlKey: true});
        sentBy(new ClipboardEvent('copy', {clipboardData, ...bubbling}));
        seen.copied = clipboardData.getData('text/plain');
        seen.controlCAfterCopy = press('c', 67, {ctrlKey: true});

        await write('\x1b[?2004h');
        clipboardData.setData('text/plain', 'a\x1b[201~\nb');
        seen.pasted = sentBy(new ClipboardEvent('paste', {clipboardData, ...bubbling}));

        const columnsBefore = xterm.cols;
        const resized = new Promise(done => onResize = done);
        element.style.width = '200px';
        seen.reportsFewerColumns = (await resized)[0] < columnsBefore;

        terminal.dispose();
        seen.leakedSheets = document.adoptedStyleSheets.length - sheetsBefore;
        seen.violations.push(...reports.takeRecords());
        return JSON.stringify(seen);
        """;

    private const string ExpectedObservations = """
        {
          "violations": [],
          "paletteColour": "rgb(244, 115, 107)",
          "trueColour": "rgb(1, 2, 3)",
          "linkDecoration": "none",
          "emojiColumns": 2,
          "tab": "\t",
          "shiftTab": "",
          "controlV": "",
          "dictated": "word",
          "controlCWithSelection": "",
          "copied": "red",
          "controlCAfterCopy": "\u0003",
          "pasted": "\u001b[200~a[201~\rb\u001b[201~",
          "reportsFewerColumns": true,
          "leakedSheets": 0
        }
        """;

    /// <summary>Formats for printf, and the row that each must draw.</summary>
    private static readonly (string Name, string Format, string Row)[] Sequences =
    [
        ("tab stops", @"\033[3g\033[5G\033H\ra\tb", "a   b"),
        ("line drawing by SO", @"\033)0\016lqk\017", "┌─┐"),
        ("forward tab", @"a\033[Ib", "a       b"),
        ("soft reset", @"\033[4h\033[!pabc\rX", "Xbc"),
    ];

    [Fact]
    public async Task Loads_with_the_first_shell_and_acts_as_an_xterm() =>
        await fixture.RunAsync(output, UseTerminalAsync, more: TimeSpan.FromMinutes(10));

    private static async Task UseTerminalAsync(Lab lab, CancellationToken ct)
    {
        (await lab.ClusterAsync(["service", "create", "--name", Service, "lab/web:1"], ct)).OrThrow();
        string manager = lab.Managers[0];
        string program = (await lab.ExecuteAsync(manager, ["which", "cluster"], ct)).OrThrow().Output;
        string[] arguments = ["--socket", $"{lab.RunDirectory}/{manager}/clusterd.sock", "dashboard"];
        using var place = await NamespaceThread.StartAsync("terminal", lab.LanNamespace);
        await using var dashboard = await RunningProgram.StartAsync(place, program, arguments, "http://", ct);
        await using var browser = await Browser.StartAsync(place, ct);

        const string ShellLink = "//tr[.//*[.='running']]//a[.='Shell']";
        await browser.VisitAsync($"{dashboard.Greeting}#/services", Service, ct);
        await browser.RunAsync(RequestedFiles, ct);
        await browser.ClickAsync($"//td//a[.='{Service}']", ct);
        await browser.HasAsync(ShellLink, ct);
        Assert.DoesNotContain("xterm", await browser.RunAsync(RequestedFiles, ct), StringComparison.Ordinal);

        await browser.ClickAsync(ShellLink, ct);
        foreach (var (name, format, row) in Sequences)
        {
            await PrintAsync(browser, name, format, row, ct);
        }

        Assert.Contains("/xterm.js", await browser.RunAsync(RequestedFiles, ct), StringComparison.Ordinal);
        Assert.Equal(Normalize(ExpectedObservations), Normalize(await browser.RunAsync(ObserveTerminal, ct)));
        (await lab.ClusterAsync(["service", "rm", "--wait", Service], ct)).OrThrow();
    }

    /// <summary>Prints on a reset screen. Opens another shell if a busy manager has closed this one.</summary>
    private static Task PrintAsync(Browser browser, string name, string format, string row, CancellationToken ct) =>
        Eventually.HoldsAsync(
            $"the terminal supports {name}",
            Eventually.Patience,
            async token =>
            {
                await browser.ActAsync([], $"{Rows}[contains(., '#')][not({ShellEnded})]", token);
                await browser.PressAsync("//task-shell//textarea", $"printf '\\033c{format}\\n'\n", token);
                await browser.HasAsync($"{Rows}[1][.='{row}'] | {ShellEnded}", token);
                string shown = await browser.RunAsync(
                    "return document.querySelector('.xterm-rows > div')?.textContent",
                    token
                );
                return shown == row ? null : $"the first row is '{shown}'";
            },
            ct
        );

    private static string Normalize(string json) => JsonNode.Parse(json)!.ToJsonString();
}
