// The machines of a map, and what each colour stands for.
import type {Api} from '../data/types';
import {byName} from '../data/words';

export interface Spot {
  name: string;
  zone: string;
  rack: string;
  health: string;
  revision: string;
  kernel: string;
}

export type Aspect = 'health' | 'revision' | 'kernel';
export type Shape = 'square' | 'cross' | 'triangle' | 'ring' | 'circle' | 'diamond' | 'frame' | 'dash';

export interface Mark {
  value: string;
  count: number;
  colour: string; // the name of a CSS variable
  shape: Shape;
}

export const healthOrder: Api['MachineHealth'][] = ['Down', 'Ailing', 'Unknown', 'Changing', 'Maintenance', 'Ready'];
const healthLooks: [string, Shape][] = [
  ['--map-bad', 'cross'],
  ['--map-warn', 'triangle'],
  ['--map-unknown', 'ring'],
  ['--map-busy', 'circle'],
  ['--map-3', 'frame'],
  ['--map-good', 'square'],
];
// The commonest value is calm, so that the others stand out.
const valueLooks: [string, Shape][] = [
  ['--map-0', 'square'],
  ['--map-1', 'circle'],
  ['--map-2', 'diamond'],
  ['--map-3', 'triangle'],
  ['--map-4', 'frame'],
  ['--map-5', 'ring'],
];
const otherLook: [string, Shape] = ['--map-unknown', 'dash'];

export function spotsOf(map: Api['MachineMap']): Spot[] {
  return map.machines.map(([name = '', domain = '', health = '', revision = '', kernel = '']) => {
    const slash = domain.indexOf('/');
    return {
      name,
      zone: slash < 0 ? domain : domain.slice(0, slash),
      rack: slash < 0 ? '' : domain.slice(slash + 1),
      health,
      revision: revision || 'none',
      kernel: kernel || 'none',
    };
  });
}

export function marksOf(spots: Spot[], aspect: Aspect): Map<string, Mark> {
  const counts = new Map<string, number>();
  for (const spot of spots) counts.set(spot[aspect], (counts.get(spot[aspect]) ?? 0) + 1);
  const rank = (value: string): number => (healthOrder as string[]).indexOf(value);
  const ordered = [...counts].sort(([a, m], [b, n]) =>
    aspect === 'health' ? rank(a) - rank(b) : Number(a === 'none') - Number(b === 'none') || n - m || byName(a, b),
  );
  return new Map(
    ordered.map(([value, count], i) => {
      const [colour, shape] = (aspect === 'health' ? healthLooks[rank(value)] : value === 'none' ? undefined : valueLooks[i]) ?? otherLook;
      return [value, {value, count, colour, shape}];
    }),
  );
}

export function grouped(spots: Spot[], by: 'zone' | 'rack'): [string, Spot[]][] {
  const groups = new Map<string, Spot[]>();
  for (const spot of spots) (groups.get(spot[by]) ?? groups.set(spot[by], []).get(spot[by]))?.push(spot);
  return [...groups].sort(([a], [b]) => byName(a, b));
}
