// The canvas of one zone. The table is its equivalent for the keyboard and for screen readers.
import type {JSX} from 'preact';
import {useLayoutEffect, useMemo, useRef, useState} from 'preact/hooks';
import {go, pathOf} from '../data/address';
import {Store, useStore} from '../data/store';
import {counted, number} from '../data/words';
import {State} from '../parts/state';
import {draw, planOf, spotAt} from './drawing';
import type {Aspect, Mark, Spot} from './rows';

const scheme = matchMedia('(prefers-color-scheme: dark)');
const isDark = new Store(scheme.matches);
scheme.addEventListener('change', () => isDark.set(scheme.matches));

interface ZoneProps {
  name: string;
  namespace: string;
  spots: Spot[];
  pitch: number;
  aspect: Aspect;
  marks: Map<string, Mark>;
}

export function Zone({name, namespace, spots, pitch, aspect, marks}: ZoneProps): JSX.Element {
  const canvas = useRef<HTMLCanvasElement>(null);
  const [width, setWidth] = useState(0);
  const [pointer, setPointer] = useState<{x: number; y: number}>();
  const plan = useMemo(() => planOf(spots, width, pitch), [spots, width, pitch]);
  const dark = useStore(isDark);
  useLayoutEffect(() => {
    const measure = (): void => setWidth(canvas.current?.clientWidth ?? 0);
    const observer = new ResizeObserver(measure);
    measure();
    if (canvas.current) observer.observe(canvas.current);
    return () => observer.disconnect();
  }, []);
  useLayoutEffect(() => {
    if (!canvas.current || width === 0) return;
    draw(canvas.current, plan, width, aspect, marks);
    canvas.current.dataset.drawn = String(spots.length);
  }, [plan, aspect, marks, dark]);

  const pointed = pointer && spotAt(plan, pointer.x, pointer.y);
  const down = spots.filter((spot) => spot.health === 'Down').length;
  const dead = plan.racks
    .filter((rack) => rack.name && rack.spots.length > 1 && rack.spots.every((spot) => spot.health === 'Down'))
    .map((rack) => rack.name);
  const summary = `${counted(spots.length, 'machine')}${down ? `, ${number(down)} down` : ''}${dead.length ? `: all of ${dead.slice(0, 5).join(', ')}${dead.length > 5 ? ', …' : ''}` : ''}`;
  const open = (event: MouseEvent): void => {
    const spot = spotAt(plan, event.offsetX, event.offsetY);
    if (spot) go(`/${pathOf('Machine', namespace, spot.name)}`);
  };
  return (
    <div class="zone">
      <h3>
        {name || 'No zone'} <span class="quiet">{summary}</span>
      </h3>
      <div class="canvas">
        <canvas
          ref={canvas}
          role="img"
          aria-label={`${name || 'No zone'}: ${summary}`}
          style={{height: `${width ? plan.height : 0}px`, cursor: pointed ? 'pointer' : ''}}
          onMouseMove={(event) => setPointer({x: event.offsetX, y: event.offsetY})}
          onMouseLeave={() => setPointer(undefined)}
          onClick={open}
        />
        {pointed && (
          <div class="tip" style={{left: `${Math.max(0, Math.min(pointer.x + 12, width - 240))}px`, top: `${pointer.y + 16}px`}}>
            <strong>{pointed.name}</strong>
            <State of={pointed.health} />
            <span class="quiet">
              Rack {pointed.rack || 'unknown'}, revision {pointed.revision}, kernel {pointed.kernel}
            </span>
          </div>
        )}
      </div>
    </div>
  );
}
