// A page of the runbook. Its HTML is made from docs/runbook when the program is built, and has no data of any object.
import type {JSX} from 'preact';
import {useEffect, useState} from 'preact/hooks';
import {Empty, Head, Loading} from '../parts/layout';
import {runbookPages} from '../parts/links';

export function RunbookPage({path, name}: {path: string; name: string}): JSX.Element {
  const exists = runbookPages.has(path.replace('runbook/', ''));
  const [html, setHtml] = useState<string>();
  const [tries, setTries] = useState(0);
  useEffect(() => {
    if (!exists) return;
    fetch(`/static/${path}.json`)
      .then((response) => response.json() as Promise<{html: string}>)
      .then(
        (page) => setHtml(page.html),
        () => setTimeout(() => setTries(tries + 1), 2000),
      );
  }, [tries]);
  return (
    <>
      <Head title={name === 'README' ? 'All pages' : name} above={[<a href="/runbook/README">Runbook</a>]}>
        {history.length > 1 && <button onClick={() => history.back()}>Back</button>}
      </Head>
      {html ? (
        <article class="card prose" dangerouslySetInnerHTML={{__html: html}} />
      ) : exists ? (
        <Loading />
      ) : (
        <div class="card">
          <Empty title="The runbook has no such page" />
        </div>
      )}
    </>
  );
}
