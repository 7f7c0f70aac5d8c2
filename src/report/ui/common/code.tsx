import "./code.css";
import { useState } from "preact/hooks";
import { Button } from "./controls.tsx";

/** A command or a file's text, with a button that copies it. */
export function CodeBlock({ text }: { readonly text: string }) {
  return (
    <div class="code-block">
      <pre>
        <code>{text}</code>
      </pre>
      <CopyButton key={text} text={text} />
    </div>
  );
}

interface CopyButtonProps {
  /** A function is called at the click. */
  readonly text: string | (() => string);
  readonly label?: string;
}

export function CopyButton({ text, label = "Copy" }: CopyButtonProps) {
  const [outcome, setOutcome] = useState<string>();
  const copy = async (): Promise<void> => {
    try {
      await navigator.clipboard.writeText(typeof text === "string" ? text : text());
      setOutcome("Copied");
    } catch {
      // Browsers offer the clipboard only to local files and to pages that are served over HTTPS.
      setOutcome("Cannot copy");
    }
  };
  return (
    <Button onClick={copy} onBlur={() => setOutcome(undefined)} aria-live="polite">
      {outcome ?? label}
    </Button>
  );
}
