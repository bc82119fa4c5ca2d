// Ages are counted by the server's clock: that of a laptop may be wrong.
import {Store} from './store';

let ahead = 0;
export const now = new Store(Date.now());
setInterval(() => now.set(Date.now() + ahead), 1000);

export function setServerTime(time: string | null): void {
  if (time) ahead = Date.parse(time) - Date.now();
  now.set(Date.now() + ahead);
}

// "45 s", "12 min", "3 h 20 min", "9 days"
export const duration = (seconds: number): string => inWords(seconds).replace(/(?<=\d) /g, '\u00a0');

function inWords(seconds: number): string {
  const minutes = Math.floor(seconds / 60);
  const hours = Math.floor(minutes / 60);
  if (seconds < 90) return `${Math.max(0, Math.floor(seconds))} s`;
  if (minutes < 60) return `${minutes} min`;
  if (hours >= 48) return `${Math.floor(hours / 24)} days${hours < 240 && hours % 24 > 0 ? ` ${hours % 24} h` : ''}`;
  return hours < 10 && minutes % 60 > 0 ? `${hours} h ${minutes % 60} min` : `${hours} h`;
}

// The format is made when it is needed, so that a page without dates doesn't wait for the browser's locale data.
export function dateFormat(options: Intl.DateTimeFormatOptions): (date: Date | number) => string {
  let format: Intl.DateTimeFormat | undefined;
  return (date) => (format ??= new Intl.DateTimeFormat(undefined, options)).format(date);
}
const withDay = dateFormat({month: 'short', day: 'numeric', hour: '2-digit', minute: '2-digit', hourCycle: 'h23'});
const ofToday = dateFormat({timeStyle: 'medium', hourCycle: 'h23'});

export function clock(time: string | number): string {
  const date = new Date(time);
  if (Number.isNaN(date.getTime())) return '';
  return (date.toDateString() === new Date(now.value).toDateString() ? ofToday : withDay)(date);
}
