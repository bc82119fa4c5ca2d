// All machines of a cluster, as a map or as a table.
import type {JSX} from 'preact';
import {useMemo} from 'preact/hooks';
import {useQuery} from '../data/address';
import type {Reply} from '../data/requests';
import type {Api} from '../data/types';
import {number} from '../data/words';
import {Empty, Loading, Section} from '../parts/layout';
import {LinkTo} from '../parts/links';
import {State} from '../parts/state';
import {Choice, Filter, Pager, Table} from '../parts/table';
import {outlines, pitchFor} from './drawing';
import {grouped, healthOrder, marksOf, spotsOf, type Aspect, type Mark, type Spot} from './rows';
import {Zone} from './zone';

const rowsOnPage = 50;
const longestLegend = 12;

function Legend({of}: {of: Mark[]}): JSX.Element {
  const query = useQuery();
  return (
    <ul class="legend">
      {of.slice(0, longestLegend).map((mark) => (
        <li key={mark.value}>
          <a href={query.with({view: 'table', q: mark.value})}>
            <svg viewBox="0 0 10 10" aria-hidden="true">
              <path d={outlines[mark.shape]} style={{fill: `var(${mark.colour})`}} />
            </svg>
            {mark.value} <span class="quiet">{number(mark.count)}</span>
          </a>
        </li>
      ))}
      {of.length > longestLegend && <li class="quiet">and {of.length - longestLegend} more</li>}
    </ul>
  );
}

function MachineMap({spots, namespace}: {spots: Spot[]; namespace: string}): JSX.Element {
  const colour = useQuery().get('colour');
  const aspect: Aspect = colour === 'revision' || colour === 'kernel' ? colour : 'health';
  const marks = useMemo(() => marksOf(spots, aspect), [spots, aspect]);
  const zones = useMemo(() => grouped(spots, 'zone'), [spots]);
  return (
    <>
      <div class="tools">
        <Choice
          name="colour"
          label="Colour by"
          of={[
            ['', 'Health'],
            ['revision', 'Revision'],
            ['kernel', 'Kernel'],
          ]}
        />
        <Legend of={[...marks.values()]} />
      </div>
      <div class={spots.length <= 600 ? 'zones beside' : 'zones'}>
        {zones.map(([name, own]) => (
          <Zone key={name} {...{name, namespace, aspect, marks}} spots={own} pitch={pitchFor(spots.length)} />
        ))}
      </div>
    </>
  );
}

function MachineTable({spots, namespace}: {spots: Spot[]; namespace: string}): JSX.Element {
  const query = useQuery();
  const text = query.get('q').trim().toLowerCase();
  const found = useMemo(() => {
    const matching = spots.filter((spot) => Object.values(spot).join('\n').toLowerCase().includes(text));
    return healthOrder.flatMap((health) => matching.filter((spot) => spot.health === health));
  }, [spots, text]);
  const pages = Math.ceil(found.length / rowsOnPage);
  const page = Math.max(1, Math.min(pages, Math.trunc(Number(query.get('page'))) || 1));
  return (
    <>
      <div class="tools">
        <Filter label="Filter machines" />
        <span class="quiet" role="status">
          {number(found.length)} of {number(spots.length)}
        </span>
      </div>
      <Table
        rows={found.slice((page - 1) * rowsOnPage, page * rowsOnPage)}
        columns={[
          ['Machine', (m) => <LinkTo kind="Machine" namespace={namespace} name={m.name} />],
          ['Health', (m) => <State of={m.health} />],
          ['Zone', (m) => m.zone],
          ['Rack', (m) => m.rack],
          ['Revision', (m) => <code>{m.revision}</code>],
          ['Kernel', (m) => m.kernel],
        ]}
        empty={<Empty title="No machine matches" />}
      />
      <Pager page={page} pages={pages} />
    </>
  );
}

export type MapReply = Reply<Api['MachineMap']> | undefined;

export function Machines({reply, namespace, expected}: {reply: MapReply; namespace: string; expected: number}): JSX.Element {
  const spots = useMemo(() => (reply?.ok ? spotsOf(reply.body) : undefined), [reply]);
  const View = useQuery().get('view') === 'table' ? MachineTable : MachineMap;
  return (
    <Section
      title="Machines"
      beside={
        <Choice
          name="view"
          label="Show as"
          of={[
            ['', 'Map'],
            ['table', 'Table'],
          ]}
        />
      }
    >
      {!spots && <Loading />}
      {spots && spots.length > 0 && <View spots={spots} namespace={namespace} />}
      {spots?.length === 0 &&
        (expected > 0 ? (
          <Empty title="You may not list its machines" />
        ) : (
          <Empty title="It has no machines">A MachineSet with this clusterName makes them.</Empty>
        ))}
    </Section>
  );
}
