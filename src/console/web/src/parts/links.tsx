import type {ComponentChildren, JSX} from 'preact';
import {pathOf} from '../data/address';
import type {Api} from '../data/types';

declare const RUNBOOK_PAGES: string; // build/bundle.js defines it
export const runbookPages = new Set(RUNBOOK_PAGES.split(' '));

interface Named {
  kind: Api['Kind'];
  namespace?: string | undefined;
  name: string;
}

export function LinkTo({kind, namespace, name, children}: Named & {children?: ComponentChildren}): JSX.Element {
  return <a href={`/${pathOf(kind, namespace, name)}`}>{children ?? name}</a>;
}

// A reason leads to its page of the runbook.
export function Reason({of}: {of: string | undefined}): JSX.Element | null {
  if (!of) return null;
  return runbookPages.has(of) ? (
    <a class="reason" href={`/runbook/${of}`} title="What it means, and what to do">
      {of}
    </a>
  ) : (
    <span class="reason">{of}</span>
  );
}
