import type {JSX} from 'preact';
import {useStore} from '../data/store';
import {clock, duration, now} from '../data/time';
import type {When} from '../data/types';

// "12 min ago", "in 3 h" or, if it is bare, "12 min".
export function Age({of, bare}: {of: When; bare?: boolean}): JSX.Element | null {
  const seconds = (useStore(now) - Date.parse(of ?? '')) / 1000;
  if (!of || Number.isNaN(seconds)) return null;
  const text = duration(Math.abs(seconds));
  return (
    <time dateTime={of} title={new Date(of).toLocaleString()}>
      {bare ? text : seconds < -2 ? `in ${text}` : `${text} ago`}
    </time>
  );
}

export function Clock({of}: {of: When}): JSX.Element | null {
  return of ? <time dateTime={of}>{clock(of)}</time> : null;
}

export function Took({from, to}: {from: When; to: When}): JSX.Element | null {
  return from && to ? <>{duration((Date.parse(to) - Date.parse(from)) / 1000)}</> : <Age of={from} bare />;
}
