import "./dialog.css";
import type { ComponentChildren } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import { Button } from "../../../report/ui/common/controls.tsx";

interface DialogProps {
  readonly title: string;
  readonly isWide?: boolean;
  /** If set, a click beside the dialog does not discard what the user has typed. */
  readonly holdsInput?: boolean;
  readonly onClose: () => void;
  readonly children: ComponentChildren;
}

/** A modal dialog that is open for as long as it is rendered. */
export function Dialog({ title, isWide = false, holdsInput = false, onClose, children }: DialogProps) {
  const ref = useRef<HTMLDialogElement>(null);
  useLayoutEffect(() => {
    const dialog = ref.current;
    if (dialog === null) return;
    dialog.setAttribute("closedby", holdsInput ? "closerequest" : "any");
    dialog.showModal();
  }, []);
  return (
    <dialog class="dialog" data-wide={isWide} aria-label={title} ref={ref} onClose={onClose}>
      <div class="dialog-head">
        <h2>{title}</h2>
        <Button onClick={() => ref.current?.close()}>Close</Button>
      </div>
      <div class="dialog-body">{children}</div>
    </dialog>
  );
}
