// Where each rack and machine of a zone is on its canvas, and how they are drawn.
import {grouped, type Aspect, type Mark, type Shape, type Spot} from './rows';

export interface Rack {
  name: string;
  spots: Spot[];
  x: number;
  y: number;
  columns: number;
  width: number;
}
export interface Plan {
  racks: Rack[];
  pitch: number; // from one machine to the next
  height: number;
}

const labelHeight = 17;
const gap = 14;
const narrowestRack = 80;

// In the shapes' own box of 10 by 10.
export const outlines: Record<Shape, string> = {
  square: 'M1.5 0h7Q10 0 10 1.5v7Q10 10 8.5 10h-7Q0 10 0 8.5v-7Q0 0 1.5 0z',
  cross: 'M0 2.5L2.5 0 5 2.5 7.5 0 10 2.5 7.5 5 10 7.5 7.5 10 5 7.5 2.5 10 0 7.5 2.5 5z',
  triangle: 'M5 0l5 10H0z',
  circle: 'M5 0a5 5 0 100 10A5 5 0 005 0z',
  ring: 'M5 0a5 5 0 100 10A5 5 0 005 0zM5 2.2a2.8 2.8 0 110 5.6 2.8 2.8 0 010-5.6z',
  diamond: 'M5 0l5 5-5 5-5-5z',
  frame: 'M0 0h10v10H0zM2.5 2.5v5h5v-5z',
  dash: 'M0 3.5h10v3H0z',
};

export const pitchFor = (machines: number): number => (machines <= 400 ? 16 : machines <= 3000 ? 11 : 8);

// All racks are equally wide, so that they stand in columns. Only a very large one takes a whole line.
export function planOf(spots: Spot[], width: number, pitch: number): Plan {
  const fitting = Math.max(1, Math.floor(width / pitch));
  const usual = Math.min(fitting, Math.ceil(narrowestRack / pitch));
  let [x, y, height] = [0, 0, 0];
  const racks = grouped(spots, 'rack').map(([name, own]) => {
    const columns = own.length > usual * 12 ? fitting : usual;
    if (x + columns * pitch > width && x > 0) [x, y] = [0, height + gap - 4];
    const rack = {name, spots: own, x, y, columns, width: columns * pitch};
    height = Math.max(height, y + labelHeight + Math.ceil(own.length / columns) * pitch);
    x += rack.width + gap;
    return rack;
  });
  return {racks, pitch, height};
}

export function spotAt({racks, pitch}: Plan, x: number, y: number): Spot | undefined {
  const rack = racks.findLast((r) => x >= r.x && x < r.x + r.width && y >= r.y + labelHeight);
  return rack?.spots[Math.floor((y - rack.y - labelHeight) / pitch) * rack.columns + Math.floor((x - rack.x) / pitch)];
}

// Racks' names differ at their end.
function fitted(pen: CanvasRenderingContext2D, text: string, width: number): string {
  if (pen.measureText(text).width <= width) return text;
  let end = text.slice(-24);
  while (end.length > 1 && pen.measureText(`…${end}`).width > width) end = end.slice(1);
  return `…${end}`;
}

// A mark as a pattern, so that one call draws all equal neighbours in a row.
function patternOf(shape: Shape, colour: string, pitch: number, scale: number): CanvasPattern | null {
  const tile = document.createElement('canvas');
  tile.width = tile.height = Math.ceil(pitch * scale);
  const pen = tile.getContext('2d');
  if (!pen) return null;
  const size = ((tile.width / pitch) * (pitch - (pitch > 8 ? 2 : 1))) / 10;
  pen.scale(size, size);
  pen.fillStyle = colour;
  pen.fill(new Path2D(outlines[shape]));
  const pattern = pen.createPattern(tile, 'repeat');
  pattern?.setTransform(new DOMMatrix().scale(pitch / tile.width));
  return pattern;
}

export function draw(canvas: HTMLCanvasElement, plan: Plan, width: number, aspect: Aspect, marks: Map<string, Mark>): void {
  const tallestCanvas = 16_000; // browsers draw nothing on a larger one
  const scale = Math.min(devicePixelRatio, 2, tallestCanvas / plan.height);
  [canvas.width, canvas.height] = [Math.round(width * scale), Math.round(plan.height * scale)];
  const pen = canvas.getContext('2d');
  if (!pen) return;
  const style = getComputedStyle(canvas);
  const {pitch} = plan;
  const patterns = new Map([...marks].map(([value, m]) => [value, patternOf(m.shape, style.getPropertyValue(m.colour), pitch, scale)]));
  for (const rack of plan.racks) {
    const isDead = rack.spots.length > 1 && rack.spots.every((spot) => spot.health === 'Down');
    pen.setTransform(scale, 0, 0, scale, 0, 0);
    pen.font = `${isDead ? 600 : 400} 11px ${style.fontFamily}`;
    pen.fillStyle = style.getPropertyValue(isDead ? '--bad' : '--quiet');
    pen.fillText(fitted(pen, rack.name || 'no rack', rack.width + gap / 2), rack.x, rack.y + 11);
    pen.translate(rack.x, rack.y + labelHeight);
    let first = 0;
    rack.spots.forEach((spot, i) => {
      const next = i + 1;
      if (next % rack.columns !== 0 && rack.spots[next]?.[aspect] === spot[aspect]) return;
      pen.fillStyle = patterns.get(spot[aspect]) ?? 'transparent';
      pen.fillRect((first % rack.columns) * pitch, Math.floor(first / rack.columns) * pitch, (next - first) * pitch, pitch);
      first = next;
    });
  }
}
