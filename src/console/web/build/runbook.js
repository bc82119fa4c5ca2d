// The pages of docs/runbook as HTML. They are the only HTML that the console inserts, and no object's data is in them.
import {readdirSync, readFileSync} from 'node:fs';
import {posix} from 'node:path';
import {Marked} from 'marked';

const folder = new URL('../../../../docs/runbook/', import.meta.url);

/** @param {string} text @returns {string} */
const escaped = (text) => text.replace(/[&<>"]/g, (c) => `&#${String(c.charCodeAt(0))};`);

/** @param {string} file @returns {string} */
function htmlOf(file) {
  const marked = new Marked({
    renderer: {
      html: ({text}) => escaped(text),
      code: ({text}) => `<pre>${escaped(text)}</pre>`,
      heading({tokens, depth}) {
        return depth === 1 ? '' : `<h2>${this.parser.parseInline(tokens)}</h2>`;
      },
      link({href, tokens}) {
        const text = this.parser.parseInline(tokens);
        const path = href.includes('://') ? href : posix.join('docs/runbook', posix.dirname(file), href);
        const page = /^docs\/runbook\/([\w/]+)\.md/.exec(path)?.[1];
        return page ? `<a href="/runbook/${page}">${text}</a>` : `${text} (<code>${escaped(path.replace(/#.*/, ''))}</code>)`;
      },
    },
  });
  return marked.parse(readFileSync(new URL(file, folder), 'utf8'), {async: false});
}

/** By name, such as "BreakerOpen" or "alerts/EndstateDown". @returns {Map<string, string>} */
export function runbookPages() {
  const files = ['', 'alerts/'].flatMap((below) => readdirSync(new URL(`./${below}`, folder)).map((name) => below + name));
  return new Map(
    files
      .filter((file) => file.endsWith('.md'))
      .sort()
      .map((file) => [file.slice(0, -3), htmlOf(file)]),
  );
}
