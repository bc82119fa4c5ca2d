// Metric checks: each one's values against its threshold.
import type {JSX} from 'preact';
import {clock} from '../data/time';
import type {Api, CheckResult} from '../data/types';
import {State} from './state';

export interface CheckRule {
  name: string;
  query: string;
  operator?: 'GreaterOrEqual' | 'Greater' | 'LessOrEqual' | 'Less';
  threshold: string;
}

const signs = {GreaterOrEqual: '≥', Greater: '>', LessOrEqual: '≤', Less: '<'};
const height = 96;
const margin = 14;

export const ruleText = (rule: CheckRule): string => `${signs[rule.operator ?? 'GreaterOrEqual']} ${rule.threshold}`;
export const shortValue = (text: string | undefined): string =>
  text && Number.isFinite(Number(text)) ? String(Number(Number(text).toPrecision(5))) : (text ?? '');

function Chart({rule, samples}: {rule: CheckRule; samples: Api['Sample'][]}): JSX.Element {
  const points = samples
    .map((s) => ({time: Date.parse(s.time ?? ''), value: Number(s.value)}))
    .filter((p) => Number.isFinite(p.time + p.value));
  const [first, last] = [points[0], points.at(-1)];
  const threshold = Number(rule.threshold);
  if (!first || !last || !Number.isFinite(threshold)) return <p class="quiet">The console has seen no value since it was started.</p>;
  const values = [threshold, ...points.map((p) => p.value)];
  const [low, high] = [Math.min(...values), Math.max(...values)];
  const y = (value: number): number => (high === low ? height / 2 : margin + ((high - value) / (high - low)) * (height - 2 * margin));
  const x = (time: number): string => `${last.time === first.time ? 97 : 3 + ((time - first.time) / (last.time - first.time)) * 94}%`;
  const failsAbove = rule.operator?.startsWith('Less') ?? false;
  return (
    <>
      <svg
        class="chart"
        height={height}
        role="img"
        aria-label={`${rule.name}: ${points
          .slice(-10)
          .map((p) => p.value)
          .join(', ')}; must be ${ruleText(rule)}`}
      >
        <rect class="failing" width="100%" y={failsAbove ? 0 : y(threshold)} height={failsAbove ? y(threshold) : height - y(threshold)} />
        <line class="threshold" x2="100%" y1={y(threshold)} y2={y(threshold)} />
        {points.slice(1).map((p, i) => (
          <line x1={x(points[i]?.time ?? 0)} y1={y(points[i]?.value ?? 0)} x2={x(p.time)} y2={y(p.value)} />
        ))}
        {points.slice(points.length > 40 ? -1 : 0).map((p) => (
          <circle cx={x(p.time)} cy={y(p.value)} r="3" />
        ))}
      </svg>
      <p class="axis quiet">
        <span>{first !== last && clock(first.time)}</span>
        <span>dashed: {rule.threshold}</span>
        <span>{clock(last.time)}</span>
      </p>
    </>
  );
}

export function Check({
  rule,
  result,
  samples,
}: {
  rule: CheckRule;
  result: Partial<CheckResult> | undefined;
  samples: Api['Sample'][];
}): JSX.Element {
  return (
    <div class="check">
      <div class="spread">
        <h3>{rule.name}</h3>
        <State of={result ? (result.result ?? 'Ended') : 'Pending'} />
      </div>
      <p>
        <span class="figure">{shortValue(result?.value) || '–'}</span> <span class="quiet">must be {ruleText(rule)}</span>
      </p>
      <Chart rule={rule} samples={samples} />
      {result && (
        <p class="quiet">
          {result.good ?? 0} good, {result.bad ?? 0} bad, {(result.inconclusive ?? 0) + (result.errors ?? 0)} without a verdict.{' '}
          {result.message}
        </p>
      )}
      <code class="quiet">{rule.query}</code>
    </div>
  );
}
