// The cluster of run.sh as the tests use it: kubectl, people with tokens, and consoles.
import assert from 'node:assert/strict';
import {execFile, spawn} from 'node:child_process';
import {once} from 'node:events';
import {readFileSync, writeFileSync} from 'node:fs';
import {connect, createServer} from 'node:net';
import {createInterface} from 'node:readline';
import {setTimeout as sleep} from 'node:timers/promises';
import {parseAllDocuments} from 'yaml';

export const {RUN_DIR, ROOT, BUILD_BIN} = process.env;
export const adminConfig = `${RUN_DIR}/kubeconfig`;

export function run(program, words, input = '') {
  return new Promise((done, fail) => {
    const child = execFile(program, words, {maxBuffer: 1 << 28}, (error, out) => (error ? fail(error) : done(out.trim())));
    child.stdin.on('error', () => {}).end(input);
  });
}
export const kubectl = (line, ...more) => run(process.env.KUBECTL, ['--kubeconfig', adminConfig, ...line.split(' '), ...more]);
export const apply = (yaml) => run(process.env.KUBECTL, ['--kubeconfig', adminConfig, 'apply', '-f', '-'], yaml);
export const get = async (what) => JSON.parse(await kubectl(`get ${what} -o json`));
export const patch = (what, change, ...more) => kubectl(`patch ${what} --type merge -p`, JSON.stringify(change), ...more);

export async function until(what, holds, seconds = 90) {
  for (const end = Date.now() + seconds * 1000; ; await sleep(250)) {
    const value = await holds();
    if (value) return value;
    assert.ok(Date.now() < end, `not within ${seconds} s: ${what}`);
  }
}

// A ServiceAccount with these ClusterRoles, in one namespace or in all.
export async function person(name, roles, namespace) {
  const binding = (role) => ({
    apiVersion: 'rbac.authorization.k8s.io/v1',
    kind: namespace ? 'RoleBinding' : 'ClusterRoleBinding',
    metadata: {name: `${name}-${role}`, namespace},
    roleRef: {apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: role},
    subjects: [{kind: 'ServiceAccount', name, namespace: 'team'}],
  });
  const items = [
    {apiVersion: 'v1', kind: 'Namespace', metadata: {name: 'team'}},
    {apiVersion: 'v1', kind: 'ServiceAccount', metadata: {name, namespace: 'team'}},
    ...roles.map(binding),
  ];
  await apply(JSON.stringify({apiVersion: 'v1', kind: 'List', items}));
  return {name: `system:serviceaccount:team:${name}`, token: await kubectl(`create token ${name} -n team`)};
}

// Writes the administrator's kubeconfig with another identity and, if it is given, another port.
export async function kubeconfigFor(name, token, {port, namespace} = {}) {
  const config = JSON.parse(await kubectl('config view --raw --flatten --minify -o json'));
  config.users[0].user = {token};
  config.contexts[0].context.namespace = namespace;
  if (port) config.clusters[0].cluster.server = `https://127.0.0.1:${port}`;
  writeFileSync(`${RUN_DIR}/${name}.kubeconfig`, JSON.stringify(config), {mode: 0o600});
  return `${RUN_DIR}/${name}.kubeconfig`;
}

const children = new Set();
process.on('exit', () => children.forEach((child) => child.kill('SIGKILL')));
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => process.exit(1));

export async function startConsole(kubeconfig, words = ['console'], program = `${BUILD_BIN}/kubectl-endstate`) {
  const child = spawn(program, [...words, '--kubeconfig', kubeconfig, '--port', '0'], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  children.add(child);
  const printed = [];
  createInterface(child.stdout).on('line', (line) => printed.push(line.split(' ').at(-1)));
  await until('the console prints its address', () => printed.length > 0, 30);
  const stop = async () => {
    child.kill('SIGTERM');
    return (await once(child, 'exit'))[0];
  };
  return {origin: new URL(printed[0]).origin, printed, pid: child.pid, stop};
}

export async function rendered(template, ...values) {
  const words = ['template', 'endstate', `${ROOT}/charts/endstate`, '-n', 'endstate-system', '-s', `templates/${template}.yaml`];
  return parseAllDocuments(await run(process.env.HELM, [...words, ...values.flatMap((value) => ['--set', value])])).map((part) =>
    part.toJS(),
  );
}

// With the chart's own ServiceAccount, role and arguments, but on loopback. Simulated nodes can't run its pod.
export async function startTeamConsole({port, flags = [], program} = {}) {
  const objects = await rendered('console', 'console.enabled=true');
  await apply(JSON.stringify({apiVersion: 'v1', kind: 'List', items: objects.filter((o) => /^(ServiceAccount|ClusterRole)/.test(o.kind))}));
  const {args} = objects.find((o) => o.kind === 'Deployment').spec.template.spec.containers[0];
  const kubeconfig = await kubeconfigFor(`console-${port ?? 0}`, await kubectl('create token endstate-console -n endstate-system'), {port});
  return startConsole(kubeconfig, [...args, '--address=127.0.0.1', ...flags], program);
}

// A TCP relay on loopback. While its mode is "cut" it closes all connections; while it is "silent" it keeps them, and passes nothing on.
export async function relayTo(port) {
  const sockets = new Set();
  let mode = 'open';
  const server = createServer((near) => {
    if (mode === 'cut') return near.destroy();
    const far = connect(port, '127.0.0.1');
    for (const [from, to] of [
      [near, far],
      [far, near],
    ]) {
      sockets.add(from);
      from.on('data', (bytes) => mode === 'open' && to.write(bytes)).on('error', () => {});
      from.on('close', () => sockets.delete(from) && to.end());
    }
  });
  await once(server.listen(0, '127.0.0.1').unref(), 'listening');
  const set = (next) => {
    mode = next;
    if (next !== 'silent') sockets.forEach((socket) => socket.destroy());
  };
  return {port: server.address().port, set};
}

export async function call(server, who, path, body, headers = {}) {
  const response = await fetch(`${server.origin}/api/v1/${path}`, {
    method: body ? 'POST' : 'GET',
    body: body && JSON.stringify(body),
    headers: {...(who && {Authorization: `Bearer ${who.token}`}), ...(body && {'Content-Type': 'application/json'}), ...headers},
  });
  const text = await response.text();
  return {status: response.status, text, headers: response.headers, json: () => JSON.parse(text)};
}

// Collects all that a stream sends, until it is closed.
export async function openStream(server, who, paths) {
  const stop = new AbortController();
  const query = new URLSearchParams(paths.map((path) => ['path', path]));
  const response = await fetch(`${server.origin}/api/v1/stream?${query}`, {
    headers: {Authorization: `Bearer ${who.token}`},
    signal: stop.signal,
  });
  const stream = {status: response.status, text: '', close: () => stop.abort()};
  (async () => {
    for await (const text of response.body.pipeThrough(new TextDecoderStream())) stream.text += text;
  })().catch(() => {});
  return stream;
}

// The requests of a user that could change an object.
export function auditOf(user) {
  return readFileSync(`${RUN_DIR}/audit.log`, 'utf8')
    .split('\n')
    .filter((line) => line.includes(user) && line.endsWith('}'))
    .map((line) => JSON.parse(line))
    .filter((e) => e.user.username === user);
}

// Those that the API server has accepted and stored.
export function writesOf(user) {
  return auditOf(user)
    .filter((e) => e.responseStatus.code < 300 && !e.requestURI.includes('dryRun'))
    .map((e) => `${e.verb} ${e.objectRef.resource}${e.objectRef.subresource ? `/${e.objectRef.subresource}` : ''}`);
}
