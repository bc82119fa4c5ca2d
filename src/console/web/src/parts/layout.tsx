// The frames that all pages are made of.
import type {ComponentChildren, JSX} from 'preact';
import {useEffect, useId, useRef} from 'preact/hooks';
import {useLive} from '../data/hooks';
import {clock, now} from '../data/time';

interface HeadProps {
  title: string;
  above?: ComponentChildren[]; // what it is, and what it belongs to
  state?: ComponentChildren;
  below?: ComponentChildren;
  children?: ComponentChildren; // actions
}

export function Head({title, above, state, below, children}: HeadProps): JSX.Element {
  useEffect(() => {
    document.title = `${title} · endstate`;
  }, [title]);
  return (
    <div class="head">
      <div>
        {above && <p class="above">{above.map((part) => part && <span>{part}</span>)}</p>}
        <div class="title">
          <h1>{title}</h1>
          {state}
        </div>
        {below && <p class="quiet">{below}</p>}
      </div>
      {children}
    </div>
  );
}

export function Section({title, beside, children}: {title: string; beside?: ComponentChildren; children: ComponentChildren}): JSX.Element {
  const id = useId();
  return (
    <section aria-labelledby={id}>
      <div class="section-head">
        <h2 id={id}>{title}</h2>
        {beside}
      </div>
      <div class="card">{children}</div>
    </section>
  );
}

// Facts without a value are left out.
export function Facts({of}: {of: [string, ComponentChildren][]}): JSX.Element {
  return (
    <dl class="facts">
      {of.map(
        ([name, value]) =>
          (value || value === 0) && (
            <div key={name}>
              <dt>{name}</dt>
              <dd>{value}</dd>
            </div>
          ),
      )}
    </dl>
  );
}

export function Empty({title, children}: {title: string; children?: ComponentChildren}): JSX.Element {
  return (
    <div class="empty">
      <strong>{title}</strong>
      {children && <p>{children}</p>}
    </div>
  );
}

export function Loading(): JSX.Element {
  return <p class="loading">Loading…</p>;
}

// Shows a page that the server keeps up to date, or why there is none.
export function Live<T>({path, title, children}: {path: string; title: string; children: (page: T) => JSX.Element}): JSX.Element {
  const reply = useLive<T>(path);
  const last = useRef<{page?: T; lost?: number}>({}).current;
  if (reply?.ok) Object.assign(last, {page: reply.body, lost: undefined});
  if (reply && !reply.ok && last.page) last.lost ??= now.value;
  if (reply?.ok) return children(reply.body);
  if (!reply && last.page && !last.lost) return children(last.page); // only a filter has changed
  return (
    <>
      <Head title={title} />
      {!reply && <Loading />}
      {reply && (
        <div class="card" role="status">
          {last.lost && reply.status === 404 ? (
            <Empty title={`It has been gone since ${clock(last.lost)}`}>
              It was deleted, or you may no longer read it. If it comes back, it is shown here. <a href="/">Go to the overview</a>
            </Empty>
          ) : (
            <Empty title={reply.body.error}>
              Press <kbd>/</kbd> to search by name, or <a href="/">go to the overview</a>.
            </Empty>
          )}
        </div>
      )}
    </>
  );
}
