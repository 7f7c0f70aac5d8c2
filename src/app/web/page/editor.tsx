/** A text area with line numbers. */
import "./editor.css";
import { useEffect, useMemo, useRef } from "preact/hooks";

interface EditorProps {
  readonly label: string;
  readonly text: string;
  readonly onText: (text: string) => void;
  /** The line to select and scroll to, counted from 1. A new object goes there again. */
  readonly target?: { readonly line?: number | undefined };
}

export function Editor({ label, text, onText, target }: EditorProps) {
  const area = useRef<HTMLTextAreaElement>(null);
  const gutter = useRef<HTMLPreElement>(null);
  const count = text.split("\n").length;
  const numbers = useMemo(() => Array.from({ length: count }, (_, index) => index + 1).join("\n"), [count]);
  useEffect(() => {
    if (area.current !== null && target?.line !== undefined) selectLine(area.current, target.line);
  }, [target]);
  return (
    <div class="editor">
      <pre ref={gutter} aria-hidden="true">
        {numbers}
      </pre>
      <textarea
        ref={area}
        aria-label={label}
        value={text}
        wrap="off"
        spellcheck={false}
        onInput={({ currentTarget }) => onText(currentTarget.value)}
        onScroll={({ currentTarget }) => gutter.current?.scrollTo(0, currentTarget.scrollTop)}
      />
    </div>
  );
}

function selectLine(area: HTMLTextAreaElement, line: number): void {
  const lines = area.value.split("\n");
  const start = lines.slice(0, line - 1).reduce((length, one) => length + one.length + 1, 0);
  area.focus();
  area.setSelectionRange(start, start + (lines[line - 1]?.length ?? 0));
  area.scrollTo(0, (line - 1) * Number.parseFloat(getComputedStyle(area).lineHeight) - area.clientHeight / 3);
}
