import type {ComponentChildren, JSX} from 'preact';
import {useEffect, useRef} from 'preact/hooks';
import {go, useQuery} from '../data/address';
import {number} from '../data/words';

// Its heading, its cells, and the class of both: "text" may wrap, "count" is right-aligned.
export type Column<Row> = [string, (row: Row) => ComponentChildren, string?];

// A column without any content is left out. On a phone each row becomes a block, and its cells show their headings.
export function Table<Row>({
  rows,
  columns,
  empty,
}: {
  rows: Row[] | undefined;
  columns: Column<Row>[];
  empty?: JSX.Element;
}): JSX.Element | null {
  if (!rows?.length) return empty ?? null;
  const used = columns.filter(([, cell]) => rows.some((row) => Boolean(cell(row))));
  return (
    <table>
      <thead>
        <tr>
          {used.map(([name, , kind]) => (
            <th scope="col" class={kind}>
              {name}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {rows.map((row) => (
          <tr>
            {used.map(([name, cell, kind]) => (
              <td data-name={name} class={kind}>
                {cell(row)}
              </td>
            ))}
          </tr>
        ))}
      </tbody>
    </table>
  );
}

export function Pager({page, pages}: {page: number; pages: number}): JSX.Element | null {
  const query = useQuery();
  if (pages <= 1) return null;
  return (
    <nav class="pager" aria-label="Pages">
      {page > 1 ? (
        <a class="button" href={query.with({page: String(page - 1)})}>
          Previous
        </a>
      ) : (
        <span />
      )}
      <span class="quiet">
        Page {number(page)} of {number(pages)}
      </span>
      {page < pages ? (
        <a class="button" href={query.with({page: String(page + 1)})}>
          Next
        </a>
      ) : (
        <span />
      )}
    </nav>
  );
}

// One value of a parameter of the address. The first one is its default.
export function Choice({name, label, of}: {name: string; label: string; of: [string, ComponentChildren][]}): JSX.Element {
  const query = useQuery();
  const chosen = of.find(([value]) => value === query.get(name)) ?? of[0];
  return (
    <div class="choice" role="group" aria-label={label}>
      {of.map((one) => (
        <a key={one[0]} href={query.with({[name]: one[0]})} aria-current={one === chosen}>
          {one[1]}
        </a>
      ))}
    </div>
  );
}

// Sets the parameter q of the address, a moment after the last key.
export function Filter({label}: {label: string}): JSX.Element {
  const query = useQuery();
  const field = useRef<HTMLInputElement>(null);
  const timer = useRef(0);
  const text = query.get('q');
  useEffect(() => {
    if (field.current && timer.current === 0) field.current.value = text;
  }, [text]);
  useEffect(() => () => clearTimeout(timer.current), []);
  const typed = (): void => {
    clearTimeout(timer.current);
    timer.current = window.setTimeout(() => {
      timer.current = 0;
      go(query.with({q: field.current?.value ?? ''}), true);
    }, 150);
  };
  return <input ref={field} class="filter" type="search" aria-label={label} placeholder={label} onInput={typed} />;
}
