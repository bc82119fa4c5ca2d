// The freezes and windows of the coming two weeks, in the viewer's time zone.
import type {JSX} from 'preact';
import {useStore} from '../data/store';
import {clock, dateFormat, duration, now} from '../data/time';
import type {Api} from '../data/types';
import {number, spaced} from '../data/words';
import {Empty, Head, Live, Section} from '../parts/layout';
import {LinkTo, Reason} from '../parts/links';
import {Callout, State} from '../parts/state';
import {HiddenKinds} from '../parts/status';
import {Table} from '../parts/table';
import {Clock} from '../parts/times';

const dayCount = 14;
const weekday = dateFormat({weekday: 'short'});

const isWindow = (schedule: Api['Schedule']): boolean => schedule.type === 'Allow';
const periodsOf = (schedule: Api['Schedule']): [number, number][] => schedule.periods.map((p) => [Date.parse(p.start), Date.parse(p.end)]);

// A day may have 23 or 25 hours.
function midnights(time: number): number[] {
  const today = new Date(time);
  return Array.from({length: dayCount + 1}, (_, day) => new Date(today.getFullYear(), today.getMonth(), today.getDate() + day).getTime());
}

function Strips({schedules, time}: {schedules: Api['Schedule'][]; time: number}): JSX.Element {
  const days = midnights(time);
  const percent = (at: number): number => {
    const day = days.findLastIndex((midnight) => midnight <= at);
    const [from, to] = [days[day], days[day + 1]];
    return from === undefined ? 0 : to === undefined ? 100 : (100 * (day + (at - from) / (to - from))) / dayCount;
  };
  return (
    <div class="calendar" role="img" aria-label="The periods of each schedule. The table below has the next ones.">
      <span />
      <div class="days">
        {days.slice(0, -1).map((day) => (
          <span>
            <span class="quiet">{weekday(day)}</span> {new Date(day).getDate()}
          </span>
        ))}
      </div>
      {schedules.map((schedule) => (
        <>
          <span>
            {schedule.name} <span class="quiet">{isWindow(schedule) ? 'window' : 'freeze'}</span>
          </span>
          <div class="strip">
            {periodsOf(schedule)
              .filter(([from, to]) => percent(to) > percent(from))
              .map(([from, to]) => (
                <span
                  class={isWindow(schedule) ? 'window' : 'freeze'}
                  title={`${clock(from)} to ${clock(to)}`}
                  style={{left: `${percent(from)}%`, width: `${percent(to) - percent(from)}%`}}
                />
              ))}
            <span class="now" style={{left: `${percent(time)}%`}} />
          </div>
        </>
      ))}
    </div>
  );
}

function Schedules({schedules}: {schedules: Api['Schedule'][]}): JSX.Element {
  const time = useStore(now);
  const nextOf = (s: Api['Schedule']): [number, number] | undefined => periodsOf(s).find(([, to]) => to > time);
  const isOn = (s: Api['Schedule']): boolean => (nextOf(s)?.[0] ?? Infinity) <= time;
  const state = (s: Api['Schedule']): JSX.Element => {
    if (s.error) return <State of="Invalid" tone="bad" />;
    if (s.operations?.length === 0) return <State of="Off" />;
    return isWindow(s) ? (
      <State of={isOn(s) ? 'Open' : 'Closed'} tone={isOn(s) ? 'good' : 'wait'} />
    ) : (
      <State of={isOn(s) ? 'Frozen' : 'Off'} tone={isOn(s) ? 'wait' : 'idle'} />
    );
  };
  const when = (s: Api['Schedule']): string => {
    const next = nextOf(s);
    if (!next) return s.cut ? 'Too often to list' : 'Not within two weeks';
    const end = next[1] >= (midnights(time).at(-1) ?? 0) ? 'beyond two weeks' : clock(next[1]);
    return isOn(s) ? `Until ${end}` : `${clock(next[0])} to ${end}`;
  };
  return (
    <>
      {schedules.map(
        (s) =>
          s.error && (
            <Callout tone="bad" title={`Schedule ${s.name} of budget ${s.budget} can't be read`}>
              {s.error} <Reason of="ScheduleInvalid" />
            </Callout>
          ),
      )}
      <div class="card padded">
        <Strips schedules={schedules} time={time} />
        {schedules.some((s) => s.cut) && <p class="quiet note">Only the first 100 periods of a schedule are drawn.</p>}
      </div>
      <Section title="Schedules">
        <Table
          rows={schedules}
          columns={[
            [
              'Schedule',
              (s) => (
                <>
                  {s.name} <span class="quiet">of budget {s.budget}</span>
                </>
              ),
            ],
            ['Now', state],
            ['Period', when],
            [
              'Rule',
              (s) => (
                <>
                  <code>{s.cron}</code> {s.timeZone ?? 'UTC'}, for {duration(s.durationSeconds ?? 0)}
                  <p class="quiet">{s.operations?.length ? s.operations.map(spaced).join(', ') : 'It holds no rollback or rotation'}</p>
                </>
              ),
              'text',
            ],
            [
              'Changes that it applies to',
              (s) =>
                s.holds.length > 0 && (
                  <span class="tags">
                    {s.holds.map((one) => (
                      <LinkTo {...one} />
                    ))}
                  </span>
                ),
              'text',
            ],
          ]}
        />
      </Section>
    </>
  );
}

function Holds({closed, held}: Api['Calendar']): JSX.Element | null {
  if (closed.length === 0 && held.count === 0) return null;
  return (
    <Section title="Held now">
      <Table
        rows={closed}
        columns={[
          ['Operation', (c) => spaced(c.operation)],
          ['Budget', (c) => c.budget],
          ['May next begin', (c) => (c.until ? <Clock of={c.until} /> : 'Not in sight')],
        ]}
      />
      <Table
        rows={held.first}
        columns={[
          ['Waits', (h) => <LinkTo {...h} />],
          ['Kind', (h) => h.kind],
          ['Why', (h) => h.message, 'text'],
        ]}
      />
      {held.count > held.first.length && <p class="padded quiet">And {number(held.count - held.first.length)} more.</p>}
    </Section>
  );
}

export function CalendarPage(): JSX.Element {
  return (
    <Live<Api['Calendar']> path="calendar" title="Calendar">
      {({schedules, hidden, closed, held}) => (
        <>
          <Head
            title="Calendar"
            below={`Freezes and windows of the coming two weeks, in your time zone (${Intl.DateTimeFormat().resolvedOptions().timeZone})`}
          />
          {schedules.length > 0 && <Schedules schedules={schedules} />}
          <Holds {...{schedules, hidden, closed, held}} />
          {schedules.length === 0 && !hidden.includes('ChangeBudget') && (
            <div class="card">
              <Empty title="Changes may begin at any time">
                Add <code>spec.schedules</code> to a ChangeBudget: <code>type: Deny</code> for a freeze, <code>type: Allow</code> for a
                window.
              </Empty>
            </div>
          )}
          <HiddenKinds of={hidden} among={['ChangeBudget']} />
        </>
      )}
    </Live>
  );
}
