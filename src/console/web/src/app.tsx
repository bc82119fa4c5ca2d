// The frame around all pages, and which page an address shows.
import type {JSX} from 'preact';
import {useEffect, useErrorBoundary, useRef} from 'preact/hooks';
import {ActionDialog} from './actions/dialog';
import {address} from './data/address';
import {contact, session} from './data/live';
import {setToken, token} from './data/requests';
import {useStore} from './data/store';
import {BackupsPage} from './pages/backups';
import {CalendarPage} from './pages/calendar';
import {ClassesPage} from './pages/classes';
import {ClusterPage} from './pages/cluster';
import {HostPage, HostsPage} from './pages/hosts';
import {MachinePage} from './pages/machine';
import {OverviewPage} from './pages/overview';
import {ReleasePage} from './pages/release';
import {RepairPage, RepairsPage} from './pages/repairs';
import {RolloutPage} from './pages/rollout';
import {RunbookPage} from './pages/runbook';
import {Empty, Head} from './parts/layout';
import {Pulse, StaleBanner} from './shell/freshness';
import {Search} from './shell/search';
import {SignIn} from './shell/sign_in';

// A page gets the path of its data, which is its own, and the last part of it.
const routes: [RegExp, (props: {path: string; name: string}) => JSX.Element][] = [
  [/^$/, OverviewPage],
  [/^clusters\/[^/]+\/[^/]+$/, ClusterPage],
  [/^machinesets\/[^/]+\/[^/]+$/, RolloutPage],
  [/^machines\/[^/]+\/[^/]+$/, MachinePage],
  [/^channels\/[^/]+$/, ReleasePage],
  [/^repairs$/, RepairsPage],
  [/^repairs\/[^/]+\/[^/]+$/, RepairPage],
  [/^hosts$/, HostsPage],
  [/^hosts\/[^/]+\/[^/]+$/, HostPage],
  [/^backups$/, BackupsPage],
  [/^classes$/, ClassesPage],
  [/^calendar$/, CalendarPage],
  [/^runbook\/.+$/, RunbookPage],
];
const menu = [
  ['', 'Overview'],
  ['repairs', 'Repairs'],
  ['hosts', 'Hosts'],
  ['backups', 'Backups'],
  ['calendar', 'Calendar'],
] as const;

function Page({path}: {path: string}): JSX.Element {
  const [failure, tryAgain] = useErrorBoundary((error) => console.error(error)) as [unknown, () => void];
  useEffect(() => {
    const timer = failure ? setTimeout(tryAgain, 10_000) : undefined;
    return () => clearTimeout(timer);
  }, [failure]);
  const Found = routes.find(([form]) => form.test(path))?.[1];
  if (Found && !failure) return <Found path={path} name={path.split('/').at(-1) ?? ''} />;
  return (
    <>
      <Head title={failure ? "This page can't be drawn" : 'No such page'} />
      <div class="card">
        <Empty title={failure ? 'That is a bug in the console' : 'Nothing is at this address'}>
          {failure ? (
            <>
              <code>kubectl endstate describe</code> shows the same object.{' '}
            </>
          ) : null}
          <a href="/">Go to the overview</a>
        </Empty>
      </div>
    </>
  );
}

export function App(): JSX.Element {
  const path = useStore(address).pathname.replace(/^\/|\/$/g, '');
  const {state, refusal} = useStore(contact);
  const user = useStore(session)?.user;
  const hasToken = useStore(token) !== '';
  const main = useRef<HTMLElement>(null);
  useEffect(() => {
    scrollTo(0, 0);
    main.current?.focus({preventScroll: true}); // the next Tab leads into the page, not through the menu again
  }, [path]);
  return (
    <>
      <header>
        <div class="bar-inner">
          <a class="brand" href="/">
            <img src="/static/icon.svg" alt="" width="18" height="18" />
            endstate
          </a>
          <nav aria-label="Main">
            {menu.map(([to, name]) => (
              <a href={`/${to}`} aria-current={path.split('/')[0] === to ? 'page' : undefined}>
                {name}
              </a>
            ))}
          </nav>
          <Search />
          <Pulse />
          {user && (
            <span class="user quiet" title={user}>
              {user.replace('system:serviceaccount:', '')}
            </span>
          )}
          {user && hasToken && <button onClick={() => setToken('')}>Sign out</button>}
        </div>
        <StaleBanner />
      </header>
      <main ref={main} tabIndex={-1}>
        {state === 'signedOut' ? <SignIn refusal={refusal} /> : <Page key={path} path={path} />}
        {state !== 'signedOut' && <ActionDialog />}
      </main>
    </>
  );
}
