import type {ComponentChildren, JSX} from 'preact';
import {useLayoutEffect, useRef} from 'preact/hooks';

// The browser keeps the focus inside, closes it on Escape, and gives the focus back.
export function Modal({label, onClose, children}: {label: string; onClose: () => void; children: ComponentChildren}): JSX.Element {
  const ref = useRef<HTMLDialogElement>(null);
  useLayoutEffect(() => {
    const dialog = ref.current;
    dialog?.showModal();
    return () => dialog?.close();
  }, []);
  const closed = (event: {currentTarget: HTMLDialogElement}): void => {
    if (event.currentTarget.isConnected) onClose();
  };
  return (
    <dialog ref={ref} aria-label={label} onClose={closed} onMouseDown={(event) => event.target === ref.current && onClose()}>
      {children}
    </dialog>
  );
}
