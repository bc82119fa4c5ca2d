// Finds any object by its name. "/" opens it.
import type {JSX} from 'preact';
import {useEffect, useState} from 'preact/hooks';
import {go, pathOf} from '../data/address';
import {ask, withQuery, type Reply} from '../data/requests';
import type {Api} from '../data/types';
import {Modal} from '../parts/modal';

function Finder({onClose}: {onClose: () => void}): JSX.Element {
  const [text, setText] = useState('');
  const [answer, setAnswer] = useState<{text: string; reply: Reply<Api['Found']>}>();
  const [at, setAt] = useState(0);
  const [isEntered, setEntered] = useState(false);
  const found = answer?.reply.ok ? answer.reply.body.found : [];
  const open = (one: Api['ObjectName']): void => {
    onClose();
    go(`/${pathOf(one.kind, one.namespace, one.name)}`);
  };
  useEffect(() => {
    let isWanted = true;
    void ask<Api['Found']>(withQuery('search', {q: text.trim()})).then((reply) => isWanted && setAnswer({text, reply}));
    setAt(0);
    return () => (isWanted = false);
  }, [text]);
  useEffect(() => {
    // Enter may be faster than the answer
    if (!isEntered || answer?.text !== text) return;
    setEntered(false);
    if (found[at]) open(found[at]);
  });
  useEffect(() => document.getElementById(`found-${at}`)?.scrollIntoView({block: 'nearest'}), [at]);
  const onKeyDown = (event: KeyboardEvent): void => {
    if (event.key === 'Enter') setEntered(true);
    if (event.key !== 'ArrowDown' && event.key !== 'ArrowUp') return;
    event.preventDefault();
    setAt((at + found.length + (event.key === 'ArrowDown' ? 1 : -1)) % Math.max(1, found.length));
  };
  return (
    <Modal label="Search" onClose={onClose}>
      <div class="finder">
        <input
          type="text"
          role="combobox"
          aria-label="Name"
          placeholder="Cluster, set, machine, host, repair or channel"
          autocomplete="off"
          spellcheck={false}
          aria-expanded={found.length > 0}
          aria-controls="found"
          aria-activedescendant={found[at] && `found-${at}`}
          value={text}
          onInput={(event) => setText(event.currentTarget.value)}
          onKeyDown={onKeyDown}
        />
        <ul id="found" role="listbox" aria-label="Found" hidden={found.length === 0}>
          {found.map((one, i) => (
            <li id={`found-${i}`} role="option" aria-selected={i === at} onClick={() => open(one)}>
              <span>{one.name}</span>
              <span class="quiet">
                {one.kind}
                {one.namespace && ` in ${one.namespace}`}
              </span>
            </li>
          ))}
        </ul>
        <p class="quiet" role="status">
          {answer && !answer.reply.ok
            ? answer.reply.body.error
            : answer?.text.trim() && found.length === 0
              ? 'No name contains that.'
              : answer?.reply.ok && answer.reply.body.count > found.length
                ? `These are ${found.length} of ${answer.reply.body.count}. Type more of the name.`
                : '↑ ↓ to choose, Enter to open, Esc to close'}
        </p>
      </div>
    </Modal>
  );
}

export function Search(): JSX.Element {
  const [isOpen, setOpen] = useState(false);
  useEffect(() => {
    const onKey = (event: KeyboardEvent): void => {
      const isTyping = event.target instanceof Element && event.target.closest('input, select, dialog') !== null;
      if (event.key !== '/' || isTyping || event.ctrlKey || event.metaKey) return;
      event.preventDefault();
      setOpen(true);
    };
    addEventListener('keydown', onKey);
    return () => removeEventListener('keydown', onKey);
  }, []);
  return (
    <>
      <button class="search" onClick={() => setOpen(true)}>
        Search <kbd aria-hidden="true">/</kbd>
      </button>
      {isOpen && <Finder onClose={() => setOpen(false)} />}
    </>
  );
}
