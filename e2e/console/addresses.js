// One address of each kind, in the demo's fleet.
import {get} from './cluster.js';

export async function showcase() {
  const repair = (await get('repairs -n default')).items.find((one) => one.spec.rule === 'kernel');
  const machine = await get(`machines.endstate.dev ${repair.spec.subject.name} -n default`);
  const objects = [
    'clusters/default/hz-a',
    'machinesets/default/workers',
    'channels/demo',
    `machines/default/${machine.metadata.name}`,
    `repairs/default/${repair.metadata.name}`,
    `hosts/default/${machine.status.hostRef.name}`,
    'repairs',
    'hosts',
    'backups',
    'classes',
    'calendar',
  ];
  const set = await get('machineset workers -n default');
  return {
    pages: [
      '',
      ...objects,
      'clusters/default/hz-a?colour=revision',
      'clusters/default/hz-a?view=table',
      'runbook/BreakerOpen',
      'runbook/README',
    ],
    followed: ['overview', ...objects, 'clusters/default/hz-a/map', 'repairs?ended=true', 'search?q=o'],
    asked: [
      'session',
      'machinesets/default/workers/revisions',
      'channels/demo/preview',
      `events/default/${set.metadata.uid}`,
      'rights?namespace=default',
    ],
  };
}
