// How something is. Each tone has a shape of its own, so colour is never the only signal.
import type {ComponentChildren, JSX} from 'preact';
import {spaced} from '../data/words';

export type Tone = 'bad' | 'warn' | 'wait' | 'busy' | 'good' | 'idle';

const shapes: Record<Tone, string> = {
  bad: 'M5 1.5h6L14.5 5v6L11 14.5H5L1.5 11V5zM5.8 5.8l4.4 4.4M10.2 5.8l-4.4 4.4',
  warn: 'M8 2l6.5 11.5h-13zM8 6.5v3M8 11.5v.1',
  wait: 'M8 1.5a6.5 6.5 0 100 13 6.5 6.5 0 000-13zM6.4 5.5v5M9.6 5.5v5',
  busy: 'M13.8 8A5.8 5.8 0 1111.9 3.7M12.5 1v3h-3',
  good: 'M3 8.5l3.2 3.2L13 4.8',
  idle: 'M8 3a5 5 0 100 10A5 5 0 008 3z',
};

// The phases, states and results of all kinds. Others, also those of a later release, are idle.
const namesByTone: Record<Exclude<Tone, 'idle'>, string> = {
  bad: 'Critical Down Failed NeedsHuman NotReady Open OutOfSight Quarantined Reject Rejected Stalled TimedOut Lost',
  warn: 'Ailing Blocked Degraded Drifted HalfOpen Held Inconclusive RolledBack RollingBack Undone Warning',
  wait: 'Maintenance Paused Waiting WaitingForApproval',
  busy: 'Applying Changing Deleting Draining Probing Progressing Provisioning Running Soaking Starting UnderWay Updating',
  good: 'Applied Approve Closed Complete Done Healthy InUse Passed Ready Recovered Replaced Succeeded UpToDate',
};
const tones = new Map(
  Object.entries(namesByTone).flatMap(([tone, names]) => names.split(' ').map((name) => [name, tone as Tone] as const)),
);
export const toneOf = (name: string | undefined): Tone => tones.get(name ?? '') ?? 'idle';

const labels = new Map([
  ['NeedsHuman', 'Needs a person'],
  ['Approve', 'Approved'],
  ['Reject', 'Rejected'],
]);

export function Icon({tone}: {tone: Tone}): JSX.Element {
  return (
    <svg class={`icon ${tone}`} viewBox="0 0 16 16" aria-hidden="true">
      <path d={shapes[tone]} />
    </svg>
  );
}

export function State({of, tone = toneOf(of), pill}: {of: string | undefined; tone?: Tone; pill?: boolean}): JSX.Element {
  return (
    <span class={`state ${tone} ${pill ? 'pill' : ''}`}>
      <Icon tone={tone} />
      {labels.get(of ?? '') ?? spaced(of ?? 'Unknown')}
    </span>
  );
}

// Something that the viewer should know before all else on the page.
export function Callout({tone, title, children}: {tone: Tone; title: ComponentChildren; children?: ComponentChildren}): JSX.Element {
  return (
    <div class={`callout ${tone}`}>
      <Icon tone={tone} />
      <div>
        <strong>{title}</strong>
        {children && <div>{children}</div>}
      </div>
    </div>
  );
}

export function Bar({done, all, tone = 'busy'}: {done: number; all: number; tone?: Tone}): JSX.Element {
  return (
    <span class={`bar ${tone}`} aria-hidden="true">
      <span style={{width: `${all > 0 ? Math.min(100, (100 * done) / all) : 0}%`}} />
    </span>
  );
}
