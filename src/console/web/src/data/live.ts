// Keeps the pages that are shown up to date: by one stream or, if the server has no place for it, by asking again and again.
import {ask, replyOf, send, token, type Reply} from './requests';
import {Store} from './store';
import {setServerTime} from './time';
import type {Api} from './types';

export interface Contact {
  state: 'connecting' | 'live' | 'polling' | 'lost' | 'signedOut';
  heard?: string | null; // the server's time at its last answer
  freshness?: Api['Freshness'];
  refusal?: Api['Refusal'];
}
export const contact = new Store<Contact>({state: 'connecting'});
export const session = new Store<Api['Session'] | undefined>(undefined);

const silence = 10_000; // the server says something every 3 s
const retryPause = 2_000;
const pollPause = 3_000;
const pollsBetweenTries = 10;

type Page = Store<Reply<unknown> | undefined>;
const followed = new Map<string, Page>();
let running = new AbortController();

function heard(state: 'live' | 'polling', freshness: Api['Freshness']): void {
  setServerTime(freshness.time);
  contact.set({state, freshness, heard: freshness.time});
}

function refused(status: number, refusal: Api['Refusal']): void {
  contact.set({...contact.value, state: status === 401 ? 'signedOut' : 'lost', refusal});
  if (status !== 401) return;
  session.set(undefined);
  for (const page of followed.values()) page.set(undefined);
}

function withChanges(map: Api['MachineMap'], changes: Api['MachineMap']): Api['MachineMap'] {
  const rows = new Map(map.machines.map((row) => [row[0], row]));
  for (const name of changes.gone ?? []) rows.delete(name);
  for (const row of changes.machines) rows.set(row[0], row);
  return {machines: [...rows.values()]};
}

// Returns false at the end of the stream.
function take(event: string): boolean {
  const [, name, data = 'null'] = /^event: (\w+)\ndata: (.*)$/s.exec(event) ?? [];
  const value: unknown = JSON.parse(data);
  if (name === 'freshness') heard('live', value as Api['Freshness']);
  if (name === 'end') refused((value as Api['Refusal']).signIn ? 401 : 503, value as Api['Refusal']);
  if (name === 'page' || name === 'changes') {
    const {path, status, body} = value as {path: string; status: number; body: unknown};
    const page = followed.get(path);
    const whole = name === 'changes' && page?.value ? withChanges(page.value.body as Api['MachineMap'], body as Api['MachineMap']) : body;
    page?.set({ok: status === 200, status, body: whole} as Reply<unknown>);
  }
  return name !== 'end';
}

// Returns how the server has ended it, and throws if it breaks or falls silent.
async function listen(stopped: AbortSignal): Promise<'full' | 'refused'> {
  const stream = new AbortController();
  const end = (): void => stream.abort();
  let watchdog = setTimeout(end, silence);
  stopped.addEventListener('abort', end);
  try {
    const response = await send(
      `stream?${new URLSearchParams([...followed.keys()].map((path) => ['path', path])).toString()}`,
      stream.signal,
    );
    if (response.status === 429) return 'full';
    if (!response.ok || !response.body) {
      const reply = await replyOf(response);
      refused(reply.status, reply.body as Api['Refusal']);
      return 'refused';
    }
    const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
    for (let rest = ''; ;) {
      const {value} = await reader.read();
      if (value === undefined || stopped.aborted) throw new Error('the stream has ended');
      clearTimeout(watchdog);
      watchdog = setTimeout(end, silence);
      const events = (rest + value).split('\n\n');
      rest = events.pop() ?? '';
      if (!events.every(take)) return 'refused';
    }
  } finally {
    clearTimeout(watchdog);
    stopped.removeEventListener('abort', end);
    end();
  }
}

const pause = (time: number): Promise<void> => new Promise((done) => setTimeout(done, time));

async function poll(stopped: AbortSignal): Promise<void> {
  for (let round = 0; round < pollsBetweenTries; round++) {
    const pages = [...followed];
    const [now, replies] = await Promise.all([ask<Api['Session']>('session'), Promise.all(pages.map(([path]) => ask(path)))]);
    if (stopped.aborted) return;
    if (!now.ok) return refused(now.status, now.body);
    const failed = replies.find((reply) => !reply.ok && reply.status !== 404 && reply.status !== 400);
    if (failed && !failed.ok) return refused(failed.status, failed.body);
    pages.forEach(([, page], i) => page.set(replies[i]));
    heard('polling', now.body.freshness);
    await pause(pollPause);
  }
}

async function keepUp(stopped: AbortSignal): Promise<void> {
  const isWanted = (): boolean => !stopped.aborted;
  while (isWanted()) {
    try {
      if ((await listen(stopped)) === 'full') await poll(stopped);
    } catch {
      if (isWanted()) refused(0, {error: "The console doesn't answer."});
    }
    await pause(retryPause);
  }
}

// A browser has only six connections to a server, so a tab that isn't seen gives up its stream.
function restart(): void {
  running.abort();
  const {signal} = (running = new AbortController());
  if (!document.hidden) queueMicrotask(() => void keepUp(signal));
}
document.addEventListener('visibilitychange', restart);
token.follow(() => {
  session.set(undefined);
  restart();
});
contact.follow(() => {
  if (session.value ?? !['live', 'polling'].includes(contact.value.state)) return;
  void ask<Api['Session']>('session').then((reply) => session.set(reply.ok ? reply.body : undefined));
});
restart();

// Each path is followed by one component at a time. Returns what ends that.
export function follow(path: string, page: Page): () => void {
  followed.set(path, page);
  restart();
  return () => {
    if (followed.get(path) === page) followed.delete(path);
    restart();
  };
}
