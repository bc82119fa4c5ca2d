import {useEffect, useLayoutEffect, useMemo, useState} from 'preact/hooks';
import {follow} from './live';
import {ask, type Reply} from './requests';
import {Store, useStore} from './store';

// A page that the server keeps up to date. Undefined: it hasn't come yet.
export function useLive<T>(path: string): Reply<T> | undefined {
  const page = useMemo(() => new Store<Reply<unknown> | undefined>(undefined), [path]);
  useLayoutEffect(() => follow(path, page), [page]);
  return useStore(page) as Reply<T> | undefined;
}

// What only the API server knows. It is asked again after `seconds`, and whenever `version` changes.
export function useAsked<T>(path: string, seconds: number, version = ''): Reply<T> | undefined {
  const [last, setLast] = useState<{path: string; reply: Reply<T>}>();
  useEffect(() => {
    let isWanted = true;
    let timer = 0;
    const load = async (): Promise<void> => {
      const reply = document.hidden ? undefined : await ask<T>(path);
      if (!isWanted) return;
      if (reply) setLast({path, reply});
      timer = window.setTimeout(() => void load(), (reply?.ok || reply?.status === 404 ? seconds : 3) * 1000);
    };
    void load();
    return () => {
      isWanted = false;
      clearTimeout(timer);
    };
  }, [path, seconds, version]);
  return last?.path === path ? last.reply : undefined;
}
