// A MachineSet and its rollout: how far it is, what holds it, and what it changes.
import type {JSX} from 'preact';
import {Offers, pauseOffer, type Offer} from '../actions/offers';
import {useAsked} from '../data/hooks';
import {duration} from '../data/time';
import type {Api, CheckResult, ItemOf, StatusOf} from '../data/types';
import {counted, number, sentence} from '../data/words';
import {Check} from '../parts/checks';
import {Empty, Facts, Head, Live, Section} from '../parts/layout';
import {LinkTo} from '../parts/links';
import {Bar, Callout, Icon, State, toneOf, type Tone} from '../parts/state';
import {conditionOf, Conditions, hasPause, Held, isTrue, OutOfSight, Stalled, Versions, Why} from '../parts/status';
import {Table} from '../parts/table';
import {Age, Clock, Took} from '../parts/times';

type Page = Api['RolloutPage'];
type StepSpec = ItemOf<NonNullable<Api['MachineSet']['spec']['rollout']>['steps']>;

const statusOf = (page: Page): StatusOf<'MachineSet'> => page.set.status ?? {};
const isOpen = (page: Page): boolean => ['Progressing', 'Paused'].includes(statusOf(page).rollout?.phase ?? '');
const specOf = (page: Page, step: string | undefined): StepSpec | undefined =>
  page.set.spec.rollout?.steps?.find((one) => one.name === step);

function offersFor(page: Page, revisions: Api['Revision'][]): (Offer | false)[] {
  const {rollout, rejectedRevisions, updateRevision, currentRevision, conditions, history} = statusOf(page);
  const isRejected = rejectedRevisions?.some((r) => r.revision === updateRevision) ?? false;
  const others = revisions.filter((r) => r.hash !== updateRevision).sort((a, b) => b.number - a.number);
  const choices = others.map((r): [string, string] => [
    String(r.number),
    [
      `${r.number}: ${r.hash}`,
      r.hash === currentRevision && 'the last complete one',
      history?.findLast((c) => c.revision === r.hash)?.change,
    ]
      .filter(Boolean)
      .join(', '),
  ]);
  const waits = rollout?.phase === 'Paused' && !isRejected && !hasPause(page.set);
  return [
    waits && {
      label: 'Promote',
      request: {action: 'promote'},
      look: isTrue(conditions, 'Stalled') ? undefined : 'primary',
      about: `Ends the wait at step ${rollout.step ?? ''}, and lets the next one begin.`,
    },
    isRejected && {label: 'Retry', request: {action: 'retry'}, about: 'Rolls the rejected revision out again.'},
    !isRejected &&
      conditionOf(conditions, 'Stalled')?.reason === 'AnalysisInconclusive' && {
        label: 'Retry',
        request: {action: 'retry'},
        about: 'Runs the checks of this step again.',
      },
    pauseOffer(hasPause(page.set)),
    choices.length > 0 && {
      label: 'Undo',
      request: {action: 'undo'},
      about: 'Sets the template back to an earlier revision.',
      field: {name: 'to', label: 'Revision', choices: [['', 'The one before the last change'], ...choices]},
    },
    {
      label: 'Scale',
      request: {action: 'scale'},
      about: 'Claims free hosts, or drains machines and gives their hosts back.',
      field: {name: 'replicas', label: 'Machines', value: String(page.set.spec.replicas ?? 1), required: true},
    },
    (isOpen(page) || (rollout?.phase === 'RollingBack' && hasPause(page.set))) && {
      label: 'Abort',
      request: {action: 'abort'},
      look: 'danger',
      about: 'Rejects this revision, and rolls the machines that have it back to the one before.',
    },
  ];
}

function gatesOf(step: StepSpec | undefined): string {
  const checks = (step?.analysis?.checks?.length ?? 0) + (step?.analysis?.probes?.length ?? 0);
  const pause = step?.pause && (step.pause.type === 'Promotion' ? 'a promotion' : `${duration(step.pause.seconds ?? 0)} of pause`);
  return [pause, checks > 0 && counted(checks, 'check')].filter(Boolean).join(' and ');
}

function Steps({page}: {page: Page}): JSX.Element {
  const {rollout} = statusOf(page);
  const at = rollout?.phase === 'Complete' ? page.steps.length : page.steps.findIndex((step) => step.name === rollout?.step);
  const present = isOpen(page) ? toneOf(page.state) : 'bad';
  return (
    <ol class="steps">
      {page.steps.map((step, i) => {
        const tone: Tone = i < at ? 'good' : i === at ? present : 'idle';
        const before = page.steps[i - 1]?.target ?? 0;
        const gates = gatesOf(specOf(page, step.name));
        return (
          <li aria-current={i === at ? 'step' : undefined}>
            <Bar
              done={i < at ? 1 : i === at && isOpen(page) ? (rollout?.updated ?? 0) - before : 0}
              all={i === at ? step.target - before : 1}
              tone={tone}
            />
            <strong class="state">
              <Icon tone={tone} />
              {step.name}
              <span class="unseen">{i < at && ': done'}</span>
            </strong>
            <span class="quiet">
              {counted(step.target, 'machine')}
              {gates && `, then ${gates}`}
            </span>
          </li>
        );
      })}
    </ol>
  );
}

function Rollout({page}: {page: Page}): JSX.Element {
  const {rollout, history, currentRevision, updateRevision, upToDateReplicas} = statusOf(page);
  const record = history?.findLast((change) => change.revision === updateRevision);
  const preflight = rollout?.preflight?.filter((check) => check.result === 'Failed' || check.result === 'Pending') ?? [];
  return (
    <Section title="Rollout">
      {rollout && rollout.phase !== 'Complete' && <Steps page={page} />}
      <Facts
        of={[
          [
            'State',
            page.progress.verdict !== 'Waiting' && !isTrue(statusOf(page).conditions, 'Stalled') && sentence(page.progress.message),
          ],
          ['Change', record?.change && <code>{record.change}</code>],
          [
            'Revision',
            <code>
              {currentRevision && currentRevision !== updateRevision && `${currentRevision} → `}
              {updateRevision}
            </code>,
          ],
          [
            'Updated',
            `${number(upToDateReplicas)} of ${number(page.set.spec.replicas ?? 1)}${rollout?.failed ? `, ${number(rollout.failed)} failed` : ''}`,
          ],
          [
            'Began',
            rollout?.startTime && (
              <>
                <Age of={rollout.startTime} />
                {record?.fieldManager && `, after an edit by ${record.fieldManager}`}
              </>
            ),
          ],
          [
            'Expected end',
            isOpen(page) &&
              (page.earliestEnd ? (
                <>
                  <Clock of={page.earliestEnd} /> at the earliest, without promotions and checks
                </>
              ) : (
                'Not known while it waits'
              )),
          ],
          ['Packages', <Versions of={page.packages} />],
          ...preflight.map((check): [string, JSX.Element] => [
            check.check ?? '',
            <>
              <State of={check.result} /> {check.message}
            </>,
          ]),
        ]}
      />
    </Section>
  );
}

// Those of the present step, and of earlier ones as far as the console has seen them.
function Checks({page}: {page: Page}): JSX.Element | null {
  const {rollout, history} = statusOf(page);
  const {analysis} = rollout ?? {};
  const ended = history?.at(-1)?.steps?.findLast((one) => one.metrics?.length);
  const step = analysis?.step ?? ended?.name ?? page.samples.at(-1)?.step;
  const rules = specOf(page, step)?.analysis?.checks ?? [];
  if (rollout?.phase === 'Complete' || (rules.length === 0 && !analysis?.probes?.length)) return null;
  const resultOf = (name: string): Partial<CheckResult> | undefined =>
    (analysis ? analysis.checks : ended?.metrics)?.find((check) => check.name === name);
  return (
    <Section title={`Checks of step ${step ?? ''}`}>
      <div class="checks">
        {rules.map((rule) => (
          <Check rule={rule} result={resultOf(rule.name)} samples={page.samples.filter((s) => s.step === step && s.check === rule.name)} />
        ))}
      </div>
      <Table
        rows={analysis?.probes}
        columns={[
          ['Probe', (p) => p.name],
          ['Result', (p) => <State of={p.result} />],
          ['Message', (p) => p.message, 'text'],
        ]}
      />
    </Section>
  );
}

function Holds({page}: {page: Page}): JSX.Element {
  const {rollout, conditions} = statusOf(page);
  const waiting = conditionOf(conditions, isTrue(conditions, 'Paused') ? 'Paused' : 'RollingOut');
  return (
    <>
      <OutOfSight since={page.outOfSightSince} />
      <Stalled of={conditions} />
      <Held by={rollout?.blockedBy} namespace={page.set.metadata.namespace} />
      {waiting && !isTrue(conditions, 'Stalled') && (page.progress.verdict === 'Waiting' || waiting.type === 'Paused') && (
        <Callout
          tone="wait"
          title={waiting.reason === 'WaitingForPromotion' ? `Step ${rollout?.step ?? ''} waits for a promotion` : 'It waits for a person'}
        >
          <Why reason={waiting.reason} message={waiting.message} />
        </Callout>
      )}
    </>
  );
}

function RolloutView({page, path}: {page: Page; path: string}): JSX.Element {
  const {metadata, spec} = page.set;
  const status = statusOf(page);
  const {namespace} = metadata;
  const revisions = useAsked<Api['Revisions']>(`${path}/revisions`, 60, status.updateRevision);
  return (
    <>
      <Head
        title={metadata.name}
        above={[
          'MachineSet',
          namespace,
          <>
            cluster <LinkTo kind="Cluster" namespace={namespace} name={spec.clusterName} />
          </>,
        ]}
        state={<State of={hasPause(page.set) ? 'Paused' : page.state} pill />}
        below={`${number(status.readyReplicas)} of ${number(spec.replicas ?? 1)} machines ready`}
      >
        <Offers kind="MachineSet" of={metadata} offers={offersFor(page, revisions?.ok ? revisions.body.revisions : [])} />
      </Head>
      <Holds page={page} />
      <Rollout page={page} />
      <Checks page={page} />
      {page.machines.count > 0 && (
        <Section
          title="Machines that are down, ailing or changing"
          beside={
            <span class="quiet">
              {page.machines.count > page.machines.first.length && `${page.machines.first.length} of `}
              {number(page.machines.count)}
            </span>
          }
        >
          <Table
            rows={page.machines.first}
            columns={[
              ['Machine', (m) => <LinkTo kind="Machine" namespace={namespace} name={m.name} />],
              ['Health', (m) => <State of={m.health} />],
              ['Why', (m) => <Why {...m} />, 'text'],
            ]}
          />
        </Section>
      )}
      <Section title="History">
        <Table
          rows={[...(status.history ?? [])].reverse()}
          columns={[
            ['Revision', (c) => <code>{c.revision}</code>],
            ['Result', (c) => <State of={c.result ?? 'UnderWay'} />],
            [
              'Change',
              (c) => (
                <>
                  {c.change}
                  {c.message && <p class="quiet">{sentence(c.message)}</p>}
                </>
              ),
              'text',
            ],
            ['By', (c) => c.fieldManager],
            ['Began', (c) => <Clock of={c.startTime} />],
            ['Took', (c) => <Took from={c.startTime} to={c.endTime} />, 'count'],
          ]}
          empty={
            <Empty title="There was no rollout yet">
              An edit of <code>spec.template</code> starts one. <code>kubectl endstate diff -f FILE</code> shows before what it would do.
            </Empty>
          }
        />
      </Section>
      <Conditions of={status.conditions} />
    </>
  );
}

export function RolloutPage({path, name}: {path: string; name: string}): JSX.Element {
  return (
    <Live<Page> path={path} title={name}>
      {(page) => <RolloutView page={page} path={path} />}
    </Live>
  );
}
