// Containers and images through dockerode, as its README shows them.
const assert = require('node:assert/strict');
const fs = require('node:fs');
const { PassThrough } = require('node:stream');
const { text } = require('node:stream/consumers');
const Docker = require('dockerode');

const docker = new Docker();

function output(stream) {
  const plain = new PassThrough();
  docker.modem.demuxStream(stream, plain, plain);
  stream.on('end', () => plain.end());
  return text(plain);
}

const finished = stream => new Promise((resolve, reject) =>
  docker.modem.followProgress(stream, (error, lines) => error ? reject(error) : resolve(lines)));

async function main() {
  const container = await docker.createContainer({
    Image: 'lab/web:1', ExposedPorts: { '80/tcp': {} }, HostConfig: { PortBindings: { '80/tcp': [{ HostPort: '0' }] } },
  });
  await container.start();
  assert.ok((await container.inspect()).NetworkSettings.Ports['80/tcp'][0].HostPort > 0);

  const exec = await container.exec({ Cmd: ['sh', '-c', 'cat; exit 3'], AttachStdin: true, AttachStdout: true });
  const stream = await exec.start({ hijack: true, stdin: true });
  stream.end('typed');
  assert.equal(await output(stream), 'typed');
  assert.equal((await exec.inspect()).ExitCode, 3);

  assert.equal(typeof (await docker.listContainers({ size: true }))[0].SizeRootFs, 'number');
  assert.ok((await container.stats({ stream: false })).memory_stats.usage > 0);
  assert.match(await text(await container.export()), /ready\.cgi/);
  await container.stop();
  assert.match(String(await container.logs({ stdout: true, tail: -1 })), /listens on port/);
  const attached = await container.attach({ logs: true, stream: false, stdout: true, hijack: true });
  assert.match(await output(attached), /listens/);
  await container.remove();

  fs.writeFileSync('Dockerfile', 'FROM small\nRUN echo built >/file\nCMD ["cat", "/file"]\n');
  await finished(await docker.buildImage({ context: '.', src: ['Dockerfile'] }, { t: 'by-dockerode' }));
  const printed = new PassThrough();
  const [{ StatusCode }] = await docker.run('by-dockerode', [], printed, { HostConfig: { AutoRemove: true } });
  assert.equal(StatusCode, 0);
  assert.match(String(printed.read()), /built/);
}

main().then(() => process.exit(0), error => { console.error(error); process.exit(1); });
process.on('beforeExit', () => { console.error('a stream has never ended'); process.exit(1); });
