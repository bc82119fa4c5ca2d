// Requests to the console's API, with the token that the viewer has typed in, if any.
import {Store} from './store';
import type {Api} from './types';

export type Reply<T> = {ok: true; status: number; body: T} | {ok: false; status: number; body: Api['Refusal']};

const requestTimeout = 45_000; // an action makes several calls of the API server

// A token lasts as long as its tab. A new tab, which an alert's link opens, gets it from the others.
export const token = new Store(sessionStorage.getItem('token') ?? '');
const tabs = new BroadcastChannel('token');
token.follow(() => sessionStorage.setItem('token', token.value));
tabs.onmessage = ({data}: MessageEvent<string | null>): void => {
  if (data !== null && data !== token.value) token.set(data);
  if (data === null && token.value) tabs.postMessage(token.value);
};
if (!token.value) tabs.postMessage(null);

export function setToken(text: string): void {
  token.set(text);
  tabs.postMessage(text);
}

export function send(path: string, signal: AbortSignal = AbortSignal.timeout(requestTimeout), body?: object): Promise<Response> {
  const headers = new Headers(token.value ? {Authorization: `Bearer ${token.value}`} : {});
  if (body) headers.set('Content-Type', 'application/json');
  return fetch(`/api/v1/${path}`, {headers, signal, method: body ? 'POST' : 'GET', body: body ? JSON.stringify(body) : null});
}

// A proxy may answer instead of the console, and in any form.
export async function replyOf<T>(response: Response): Promise<Reply<T>> {
  const {status} = response;
  const body: unknown = await response.json().catch(() => null);
  if (typeof body !== 'object' || body === null)
    return {ok: false, status, body: {error: `The answer (HTTP ${status}) is not the console's.`}};
  return 'error' in body ? {ok: false, status, body: body as Api['Refusal']} : {ok: true, status, body: body as T};
}

// Status 0: there was no answer.
export function ask<T>(path: string, body?: object): Promise<Reply<T>> {
  return send(path, undefined, body).then(replyOf<T>, () => ({ok: false, status: 0, body: {error: "The console doesn't answer."}}));
}

export function withQuery(path: string, query: Record<string, string | undefined>): string {
  const text = new URLSearchParams(Object.entries(query).flatMap(([name, value]) => (value ? [[name, value]] : []))).toString();
  return text ? `${path}?${text}` : path;
}
