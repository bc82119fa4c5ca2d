// server.js PORT MACHINES: stands between the operator and the meta cluster of scale.sh, and plays the API servers of the crowd.
//
// It adds the crowd's Machines and Hosts to the meta cluster's watches, and passes everything else on. Below /crowd-N/ it is that business
// cluster. The crowd's machines are at rest: a write to one of them is printed and answered, but changes nothing.
import {once} from 'node:events';
import {readFileSync} from 'node:fs';
import {Agent, createServer, request} from 'node:https';
import {copyOf, crowd, isCopied} from './copies.js';

const [port, machines] = process.argv.slice(2).map(Number);
const {RUN_DIR, PORT_BASE} = process.env;
const leaseSeconds = 60;
const upstream = (folder, base) => ({
  host: '127.0.0.1',
  port: base + 443,
  agent: new Agent({keepAlive: true, ca: readFileSync(`${folder}/pki/ca.crt`)}),
});
const meta = upstream(RUN_DIR, Number(PORT_BASE));
const business = upstream(`${RUN_DIR}/business`, Number(PORT_BASE) + 1000);
for (const cluster of crowd) Object.assign(cluster, {version: 1e9, watches: new Map()});

const json = {'Content-Type': 'application/json'};
const event = (type, object) => `{"type":"${type}","object":${object}}\n`;
const bookmark = (cluster, annotations) =>
  event('BOOKMARK', JSON.stringify({metadata: {resourceVersion: String(cluster.version), annotations}}));

async function sendCopies(response, resource, cluster) {
  for (let i = 0; i < machines && !response.destroyed; i += 20) {
    let text = '';
    for (let j = i; j < Math.min(machines, i + 20); j++) text += event('ADDED', copyOf(resource, cluster, j));
    if (!response.write(text)) await once(response, 'drain');
  }
}

function passOn(asked, response, to, path, first) {
  const sent = request({...to, path, method: asked.method, headers: asked.headers}, async (answer) => {
    response.writeHead(answer.statusCode, answer.headers).flushHeaders();
    if (answer.statusCode === 200) await first?.();
    answer.pipe(response);
  });
  sent.on('error', () => response.destroy());
  response.on('close', () => response.writableFinished || sent.destroy());
  asked.pipe(sent);
}

function pretend(asked, response, resource, cluster, name) {
  if (asked.method !== 'GET') console.log(`write ${asked.method} ${asked.url}`);
  const i = /-\d{5}$/.test(name) ? Number(name.slice(-5)) : parseInt(name?.slice(-12), 16) % 1e6;
  asked.resume();
  response.writeHead(200, json).end(copyOf(resource, cluster, i || 0));
}

async function watchOf(cluster, response, resource, query) {
  response.writeHead(200, json).flushHeaders();
  if (query.has('sendInitialEvents')) {
    if (isCopied(resource)) await sendCopies(response, resource, cluster);
    response.write(bookmark(cluster, {'k8s.io/initial-events-end': 'true'}));
  }
  cluster.watches.set(response, resource);
  response.on('close', () => cluster.watches.delete(response));
}

function serve(asked, response) {
  const {pathname, searchParams: query} = new URL(asked.url, 'https://crowd');
  const [, prefix, rest] = /^(?:\/(crowd-\d+))?(.*)$/.exec(pathname);
  const [, namespace, resource, name] =
    /^\/(?:api\/v1|apis\/[^/]+\/[^/]+)(?:\/namespaces\/([^/]+))?\/([^/]+)(?:\/([^/]+))?/.exec(rest) ?? [];
  const cluster = crowd.find((one) => one.namespace === (prefix ?? namespace));
  if (prefix && query.has('watch')) return watchOf(cluster, response, resource, query);
  if (prefix && isCopied(resource) && !name && asked.method === 'GET')
    return response.writeHead(200, json).end(JSON.stringify({metadata: {resourceVersion: String(cluster.version)}, items: []}));
  if (cluster && isCopied(resource)) return pretend(asked, response, resource, cluster, name);
  if (prefix) return passOn(asked, response, business, asked.url.slice(prefix.length + 1));
  const addCrowd = async () => {
    for (const one of crowd) await sendCopies(response, resource, one);
  };
  return passOn(
    asked,
    response,
    meta,
    asked.url,
    query.has('sendInitialEvents') && ['machines', 'hosts'].includes(resource) ? addCrowd : undefined,
  );
}

// Each Lease is renewed once in leaseSeconds.
const began = performance.now();
let renewed = 0;
setInterval(() => {
  const due = Math.floor(((performance.now() - began) * machines) / leaseSeconds / 1000);
  for (const cluster of crowd) {
    let text = '';
    for (let i = renewed; i < due; i++)
      text += event('MODIFIED', copyOf('leases', Object.assign(cluster, {version: cluster.version + 1}), i % machines));
    for (const [response, resource] of cluster.watches) if (resource === 'leases') response.write(text);
  }
  renewed = due;
}, 100);
setInterval(() => crowd.forEach((cluster) => cluster.watches.forEach((_, response) => response.write(bookmark(cluster)))), 20_000);

const tls = {cert: readFileSync(`${RUN_DIR}/pki/serving.crt`), key: readFileSync(`${RUN_DIR}/pki/serving.key`)};
// The operator opens only so many connections to one port.
for (let i = 0; i <= crowd.length; i++)
  await once(createServer({...tls, requestTimeout: 0, keepAliveTimeout: 120_000}, serve).listen(port + i, '127.0.0.1'), 'listening');
console.log('listening');
