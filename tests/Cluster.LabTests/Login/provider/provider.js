// A real OpenID Connect provider for the lab's tests. Any password is right. The group of a user is the part of the
// name after the dot, so alice.dev is in dev. /job issues what a CI system would.
//
// usage: node provider.js ISSUER CERTIFICATE KEY REDIRECT_URI...; NODE_PATH has oidc-provider.

const {generateKeyPairSync, randomUUID, sign} = require('node:crypto');
const {readFileSync} = require('node:fs');
const {createServer} = require('node:https');

const [issuer, certificate, key, ...redirects] = process.argv.slice(2);
const {privateKey} = generateKeyPairSync('rsa', {modulusLength: 2048});

function jobToken(query) {
  const encode = part => Buffer.from(JSON.stringify(part)).toString('base64url');
  const exp = Math.floor(Date.now() / 1000) + 1800;
  const claims = {iss: issuer, sub: 'job', exp, jti: randomUUID(), ...Object.fromEntries(query)};
  const signed = `${encode({alg: 'RS256', kid: 'lab'})}.${encode(claims)}`;
  return `${signed}.${sign('sha256', Buffer.from(signed), privateKey).toString('base64url')}`;
}

async function main() {
  // The package is an ES module, and only require() searches NODE_PATH.
  const {default: Provider} = await import(require.resolve('oidc-provider'));
  const provider = new Provider(issuer, {
    clients: [{
      client_id: 'cluster',
      client_secret: 'lab secret+/',
      redirect_uris: redirects,
      grant_types: ['authorization_code', 'urn:ietf:params:oauth:grant-type:device_code'],
    }],
    jwks: {keys: [{...privateKey.export({format: 'jwk'}), kid: 'lab'}]},
    cookies: {keys: [randomUUID()]},
    pkce: {required: () => true},
    features: {deviceFlow: {enabled: true}},
    claims: {email: ['email', 'email_verified'], profile: ['name'], groups: ['groups']},
    findAccount: (_, id) => ({
      accountId: id,
      claims: () => ({sub: id, email: `${id}@example.com`, email_verified: true, groups: id.split('.').slice(1)}),
    }),
  });

  // Its pages would load a font from the internet.
  provider.use(async (context, next) => {
    await next();
    context.set('Content-Security-Policy', "default-src 'self' 'unsafe-inline'");
  });
  const respond = provider.callback();
  const server = createServer({cert: readFileSync(certificate), key: readFileSync(key)}, (request, response) => {
    const url = new URL(request.url, issuer);
    if (url.pathname === '/job') response.end(jobToken(url.searchParams));
    else respond(request, response);
  });
  const {port, hostname} = new URL(issuer);
  server.listen(port, hostname, () => console.log('listening'));
}

main();
