// What test suites do with testcontainers: ports, ways to wait, files, networks, builds and Compose.
const assert = require('node:assert/strict');
const fs = require('node:fs');
const { DockerComposeEnvironment, GenericContainer, Network, Wait } = require('testcontainers');

const web = () => new GenericContainer('lab/web:1').withExposedPorts(80);
const ready = async container =>
  (await fetch(`http://${container.getHost()}:${container.getMappedPort(80)}/cgi-bin/ready.cgi`)).text();

async function main() {
  const check = { test: ['CMD-SHELL', 'wget -qO- http://127.0.0.1/'], interval: 500, retries: 100 };
  for (const wanted of [
    web(),
    web().withWaitStrategy(Wait.forAll([Wait.forLogMessage(/listens on port/), Wait.forHttp('/', 80)])),
    web().withWaitStrategy(Wait.forSuccessfulCommand('wget -qO- http://127.0.0.1/')),
    web().withHealthCheck(check).withWaitStrategy(Wait.forHealthCheck()),
  ]) {
    const container = await wanted.start();
    assert.equal(await ready(container), 'ready\n');
    await container.stop();
  }

  const network = await new Network().start();
  const database = await new GenericContainer('postgres:15').withEnvironment({ POSTGRES_PASSWORD: 'secret' })
    .withNetwork(network).withNetworkAliases('db').withTmpFs({ '/var/lib/postgresql/data': 'rw' })
    .withExposedPorts(5432).withWaitStrategy(Wait.forSuccessfulCommand('pg_isready -h 127.0.0.1')).start();
  const site = await web().withNetwork(network)
    .withCopyContentToContainer([{ content: 'early', target: '/early' }]).start();
  await site.copyContentToContainer([{ content: 'late', target: '/late' }]);
  assert.equal((await site.exec(['cat', '/early', '/late'])).output, 'earlylate');
  assert.equal((await site.exec(['nc', 'db', '5432', '-e', 'true'])).exitCode, 0);
  await site.restart();
  assert.equal(await ready(site), 'ready\n');
  const committed = await site.commit({ repo: 'committed', tag: '1', changes: ['LABEL tried=yes'] });
  await new GenericContainer(committed).withEntrypoint(['test', '-e', '/late'])
    .withWaitStrategy(Wait.forOneShotStartup()).start();
  await Promise.all([site.stop(), database.stop()]);
  await network.stop();

  fs.mkdirSync('project');
  fs.writeFileSync('project/Dockerfile', 'FROM lab/web:1\nLABEL tried=yes\nARG WORD\nRUN echo $WORD >/word\n');
  fs.writeFileSync('project/compose.yaml', 'services:\n  web: {build: ., ports: ["80"]}\n');
  const fromProject = () => GenericContainer.fromDockerfile('project');
  for (const builder of [fromProject(), fromProject().withBuildkit()]) {
    const word = String(Math.random());
    const built = await (await builder.withBuildArgs({ WORD: word }).build()).start();
    assert.equal((await built.exec(['cat', '/word'])).output.trim(), word);
    await built.stop();
  }

  const project = await new DockerComposeEnvironment('project', 'compose.yaml').withBuild().up();
  assert.equal(await ready(project.getContainer('web-1')), 'ready\n');
  await project.down();
}

main().then(() => process.exit(0), error => { console.error(error); process.exit(1); });
process.on('beforeExit', () => { console.error('a call has never ended'); process.exit(1); });
