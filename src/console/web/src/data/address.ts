// The address in the browser's bar decides what is shown. Links within the console change it without loading the page again.
import {withQuery} from './requests';
import {Store, useStore} from './store';
import type {Api} from './types';

export const address = new Store(new URL(location.href));
addEventListener('popstate', () => address.set(new URL(location.href)));

export function go(to: string, replaces = false): void {
  history[replaces ? 'replaceState' : 'pushState'](null, '', to);
  address.set(new URL(location.href));
}

addEventListener('click', (event) => {
  const link = event.target instanceof Element ? event.target.closest('a') : null;
  const isPlain = event.button === 0 && !event.ctrlKey && !event.metaKey && !event.shiftKey && !event.altKey;
  if (!isPlain || link?.origin !== location.origin || link.hash || link.download || link.pathname.startsWith('/api/')) return;
  event.preventDefault();
  go(link.href);
});

export interface Query {
  get: (name: string) => string;
  with: (changes: Record<string, string>) => string; // the address with these filters, on its first page
}

export function useQuery(): Query {
  const url = useStore(address);
  return {
    get: (name) => url.searchParams.get(name) ?? '',
    with: (changes) => withQuery(url.pathname, {...Object.fromEntries(url.searchParams), page: '', ...changes}),
  };
}

const folders: Record<Api['Kind'], string> = {
  Cluster: 'clusters',
  MachineSet: 'machinesets',
  Machine: 'machines',
  Host: 'hosts',
  Repair: 'repairs',
  ReleaseChannel: 'channels',
};

// An object's page is at "/" and this path, and its data at "/api/v1/" and this path.
export function pathOf(kind: Api['Kind'], namespace: string | undefined, name: string): string {
  return [folders[kind], ...(namespace ? [namespace] : []), name].map(encodeURIComponent).join('/');
}

export const hasPage = (kind: string | undefined): kind is Api['Kind'] => Object.hasOwn(folders, kind ?? '');
