// The buttons of the actions that a page offers. The server decides what each would do; a page only leaves out those that make no sense now.
import type {JSX} from 'preact';
import {useId} from 'preact/hooks';
import {useAsked} from '../data/hooks';
import {withQuery} from '../data/requests';
import {Store} from '../data/store';
import type {Api} from '../data/types';

export interface Field {
  name: 'text' | 'replicas' | 'to' | 'rule';
  label: string;
  value?: string;
  required?: boolean;
  choices?: [string, string][];
}

export interface Offer {
  label: string;
  request: Partial<Api['Action']> & {action: string};
  about: string; // what it does, in a sentence
  look?: 'primary' | 'danger' | undefined;
  field?: Field;
}

export interface Chosen extends Offer {
  request: Api['Action'];
}
export const chosen = new Store<Chosen | undefined>(undefined);
addEventListener('popstate', () => chosen.set(undefined));

function rightFor({kind, action}: Api['Action']): string {
  if (action === 'approve' || action === 'reject') return 'create approvals';
  if (action === 'scale') return 'patch machinesets/scale';
  return `patch ${kind.toLowerCase()}s${kind === 'Host' && action === 'release' ? '/status' : ''}`;
}

// If the rights aren't known, the buttons stay enabled: the preview then tells.
export function Offers({kind, of, offers}: {kind: Api['Kind']; of: Api['Metadata']; offers: (Offer | false | undefined)[]}): JSX.Element {
  const id = useId();
  const reply = useAsked<Api['Rights']>(withQuery('rights', {namespace: of.namespace}), 60);
  const all = offers.flatMap((offer): Chosen[] =>
    offer ? [{...offer, request: {kind, namespace: of.namespace ?? '', name: of.name, ...offer.request}}] : [],
  );
  const lacks = ({request}: Chosen): boolean => reply?.ok === true && reply.body.rights[rightFor(request)] === false;
  const missing = new Set(all.filter(lacks).map(({request}) => rightFor(request)));
  return (
    <div class="offers">
      <div>
        {all.map((offer) => (
          <button
            key={offer.label}
            class={offer.look}
            disabled={lacks(offer)}
            aria-describedby={lacks(offer) ? id : undefined}
            onClick={() => chosen.set(offer)}
          >
            {offer.label}
          </button>
        ))}
      </div>
      {missing.size > 0 && (
        <p id={id} class="quiet">
          You lack the right to {[...missing].join(' and to ')}
          {of.namespace && ` in ${of.namespace}`}.
        </p>
      )}
    </div>
  );
}

export function pauseOffer(isPaused: boolean): Offer {
  return isPaused
    ? {label: 'Resume', request: {action: 'resume'}, about: 'Changes go on where they have stopped.', look: 'primary'}
    : {label: 'Pause', request: {action: 'pause'}, about: 'No further change begins. What has begun is finished.'};
}

export function rebootOffer(machine: string): Offer {
  return {
    label: 'Reboot',
    request: {action: 'reboot', kind: 'Machine', name: machine},
    about: 'Drains the server within the budgets, and reboots it.',
  };
}
