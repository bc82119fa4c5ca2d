// A ReleaseChannel: its clusters by waves, the approvals, and the rest of the release.
import type {JSX} from 'preact';
import {Offers, pauseOffer, type Field, type Offer} from '../actions/offers';
import {useAsked} from '../data/hooks';
import {clock, duration} from '../data/time';
import type {Api, ItemOf, StatusOf} from '../data/types';
import {counted, number, sentence} from '../data/words';
import {ruleText, shortValue} from '../parts/checks';
import {Empty, Head, Live, Loading, Section} from '../parts/layout';
import {LinkTo} from '../parts/links';
import {Bar, Callout, State, toneOf} from '../parts/state';
import {conditionOf, Conditions, hasPause, isTrue, Stalled, Tags, Why} from '../parts/status';
import {Table} from '../parts/table';
import {Age, Clock, Took} from '../parts/times';

type Page = Api['ReleasePage'];
type Wave = ItemOf<Api['ReleaseChannel']['spec']['waves']>;
type Release = ItemOf<StatusOf<'ReleaseChannel'>['history']>;

const comment: Field = {name: 'text', label: 'Comment for the history (optional)'};
const recordOf = (page: Page): Release | undefined => page.channel.status?.history?.at(-1);

function contentOf({
  kubernetesVersion,
  class: ofClass,
  controlPlane,
  packages = [],
  addons = [],
}: NonNullable<Release['release']>): string[] {
  return [kubernetesVersion, ofClass, controlPlane, ...[...packages, ...addons].map((slot) => slot.versionRef?.name)].filter(
    (name): name is string => !!name,
  );
}
const wantedBy = (release: Page['channel']['spec']['release']): string[] =>
  contentOf({...release, class: release.class?.name ?? '', controlPlane: release.controlPlane?.packageVersion.name ?? ''});

function offersFor(page: Page): (Offer | false | undefined)[] {
  const {spec, status} = page.channel;
  const isOpen = !recordOf(page)?.result;
  const waiting = status?.waves?.find((wave) => wave.phase === 'WaitingForApproval');
  const next = isOpen ? (waiting ?? status?.waves?.find((wave) => wave.gate)) : undefined;
  const gate = next?.gate && {wave: next.name, gate: next.gate, release: spec.release.id};
  const complete = new Set(
    status?.history
      ?.filter((r) => r.result === 'Complete' && !r.undone && r !== recordOf(page))
      .map((r) => r.release?.id ?? '')
      .reverse(),
  );
  const where = `${gate?.gate.toLowerCase() ?? ''} wave ${gate?.wave ?? ''}`;
  return [
    gate && {
      label: waiting ? 'Approve' : 'Approve ahead',
      request: {action: 'approve', ...gate},
      look: waiting && 'primary',
      field: comment,
      about: `Approves release ${spec.release.id} (${wantedBy(spec.release).join(', ')}) ${where}, in your name.`,
    },
    pauseOffer(hasPause(page.channel)),
    complete.size > 0 && {
      label: 'Undo',
      request: {action: 'undo'},
      about: 'Takes all clusters back to a release that was complete.',
      field: {
        name: 'to',
        label: 'Release',
        choices: [['', 'The one before the last change'], ...[...complete].map((id): [string, string] => [id, id])],
      },
    },
    gate && {
      label: 'Reject',
      request: {action: 'reject', ...gate},
      look: 'danger',
      field: comment,
      about: `Ends release ${spec.release.id} like a failure: clusters that have it are rolled back, unless the channel says otherwise.`,
    },
  ];
}

function Subscribers({page, of, wave}: {page: Page; of: Api['Subscriber'][]; wave?: Wave}): JSX.Element {
  return (
    <ul class="subscribers">
      {of.map((c) => (
        <li key={`${c.namespace}/${c.name}`}>
          <div class="spread">
            <span>
              <LinkTo kind="Cluster" {...c} /> <span class="quiet">{c.namespace}</span>
            </span>
            <State of={c.state} />
          </div>
          {(c.reason ?? c.message) && (
            <p class="quiet">
              <Why reason={c.reason} message={c.message} />
            </p>
          )}
          {page.channel.status?.checks
            ?.find((one) => one.cluster === `${c.namespace}/${c.name}`)
            ?.checks?.map((check) => {
              const rule = wave?.checks?.find((one) => one.name === check.name);
              return (
                <p class="spread quiet">
                  <span>
                    {check.name}: {shortValue(check.value) || 'no value'}
                    {rule && `, must be ${ruleText(rule)}`}
                  </span>
                  <State of={check.result} />
                </p>
              );
            })}
        </li>
      ))}
    </ul>
  );
}

function WaveCard({page, wave}: {page: Page; wave: Wave}): JSX.Element {
  const status = page.channel.status?.waves?.find((one) => one.name === wave.name);
  const clusters = page.clusters.filter((c) => c.wave === wave.name);
  const decisions = recordOf(page)?.approvals?.filter((a) => a.wave === wave.name) ?? [];
  const {approval} = wave;
  const gates = [approval?.before && 'before', approval?.after && 'after'].filter(Boolean).join(' and ');
  const unseen = (status?.clusters ?? 0) - clusters.length;
  return (
    <li class="card">
      <div class="padded stack">
        <div class="spread">
          <h3>{wave.name}</h3>
          <State of={status?.phase ?? 'Pending'} />
        </div>
        <Bar done={status?.updated ?? 0} all={status?.clusters ?? 0} tone={toneOf(status?.phase)} />
        <p class="quiet">
          {number(status?.updated)} of {counted(status?.clusters ?? 0, 'cluster')}, {wave.maxConcurrent ?? 1} at a time
          {wave.soakSeconds ? `, soak ${duration(wave.soakSeconds)}` : ''}
          {status?.phase === 'Soaking' && status.soakEndTime && (
            <>
              ; it ends <Age of={status.soakEndTime} />
            </>
          )}
        </p>
        {approval && (
          <p class="quiet">
            Needs {counted(approval.count ?? 1, 'approval')} by {approval.group}, {gates} it
          </p>
        )}
        {status?.gate && status.approvedBy && (
          <p>
            Approved {status.gate.toLowerCase()} it so far by {status.approvedBy.join(', ')}
          </p>
        )}
        {decisions.map((a) => (
          <p>
            <State of={a.decision ?? 'Approve'} /> by {a.approvedBy}
            {a.comment && (
              <>
                {' '}
                – <q>{a.comment}</q>
              </>
            )}
          </p>
        ))}
      </div>
      <Subscribers page={page} of={clusters} wave={wave} />
      {unseen > 0 && <p class="padded quiet">{counted(unseen, 'cluster')} that you may not read</p>}
    </li>
  );
}

function Rest({page, path}: {page: Page; path: string}): JSX.Element {
  const version = page.channel.status?.waves?.map((wave) => wave.phase).join() ?? '';
  const reply = useAsked<Api['ReleasePreview']>(
    `${path}/preview`,
    60,
    `${page.channel.spec.release.id} ${String(hasPause(page.channel))} ${version}`,
  );
  const body = reply?.ok ? reply.body : undefined;
  const at = (seconds: number | undefined): string => (seconds === undefined ? '' : clock(Date.parse(body?.time ?? '') + seconds * 1000));
  return (
    <Section
      title="The rest, at the earliest"
      beside={
        body && (
          <span class="quiet">
            If approvals come at once; played <Age of={body.time} />
          </span>
        )
      }
    >
      {!reply && <Loading />}
      {reply && !reply.ok && <Empty title="There is no preview">{reply.body.error}</Empty>}
      {body?.preview.why && <p class="padded">It wouldn't reach its end: {body.preview.why}</p>}
      <Table
        rows={body?.preview.clusters.filter((c) => c.beginSeconds !== undefined || c.holds?.length)}
        columns={[
          ['Cluster', (c) => <LinkTo kind="Cluster" {...c} />],
          ['Wave', (c) => c.wave],
          ['Begins', (c) => at(c.beginSeconds)],
          ['Has it', (c) => at(c.endSeconds)],
          ['Machines', (c) => number(c.machines), 'count'],
          ['Held by', (c) => c.holds?.join('; '), 'text'],
        ]}
        {...(body && !body.preview.why && {empty: <Empty title="No further cluster changes" />})}
      />
      {body?.notes.map((note) => (
        <p class="padded quiet">{sentence(note)}</p>
      ))}
    </Section>
  );
}

function ReleaseView({page, path}: {page: Page; path: string}): JSX.Element {
  const {metadata, spec, status} = page.channel;
  const ready = conditionOf(status?.conditions, 'Ready');
  const {verdict} = page.progress;
  const strays = page.clusters.filter((c) => !c.wave);
  const {release} = spec;
  return (
    <>
      <Head
        title={`${metadata.name}: release ${release.id}`}
        above={['ReleaseChannel', release.author && `released by ${release.author}`]}
        state={<State of={page.state} pill />}
        below={
          <>
            {number(status?.updated)} of {counted(status?.subscribers ?? 0, 'cluster')} have <Tags of={wantedBy(release)} />
          </>
        }
      >
        <Offers kind="ReleaseChannel" of={metadata} offers={offersFor(page)} />
      </Head>
      <Stalled of={status?.conditions} />
      {!isTrue(status?.conditions, 'Stalled') && (verdict === 'Waiting' || verdict === 'Failed') && (
        <Callout
          tone={verdict === 'Waiting' ? 'wait' : 'bad'}
          title={verdict === 'Failed' ? 'It has failed' : page.state === 'Paused' ? 'A pause holds it' : 'It waits for an approval'}
        >
          <Why reason={ready?.reason} message={ready?.message} />
        </Callout>
      )}
      <section aria-label="Waves">
        <div class="section-head">
          <h2>Waves</h2>
        </div>
        <ol class="wave-cards">
          {spec.waves.map((wave) => (
            <WaveCard key={wave.name} page={page} wave={wave} />
          ))}
        </ol>
      </section>
      {strays.length > 0 && (
        <Section title="In no wave">
          <Subscribers page={page} of={strays} />
        </Section>
      )}
      {!recordOf(page)?.result && <Rest page={page} path={path} />}
      <Section title="History">
        <Table
          rows={[...(status?.history ?? [])].reverse()}
          columns={[
            ['Release', (r) => r.release?.id],
            ['Result', (r) => <State of={r.undone ? 'Undone' : (r.result ?? 'UnderWay')} />],
            [
              'Versions',
              (r) => (
                <>
                  <Tags of={contentOf(r.release ?? {})} />
                  {r.message && <p class="quiet">{sentence(r.message)}</p>}
                </>
              ),
              'text',
            ],
            ['By', (r) => r.author],
            ['Approved by', (r) => [...new Set(r.approvals?.filter((a) => a.decision !== 'Reject').map((a) => a.approvedBy))].join(', ')],
            ['Began', (r) => <Clock of={r.startTime} />],
            ['Took', (r) => <Took from={r.startTime} to={r.endTime} />, 'count'],
          ]}
          empty={<Empty title="The operator hasn't seen this channel yet" />}
        />
      </Section>
      <Conditions of={status?.conditions} />
    </>
  );
}

export function ReleasePage({path, name}: {path: string; name: string}): JSX.Element {
  return (
    <Live<Page> path={path} title={name}>
      {(page) => <ReleaseView page={page} path={path} />}
    </Live>
  );
}
