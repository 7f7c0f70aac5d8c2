/** The place to drop, choose or paste files. A drop anywhere else on the page works as well. */
import "./drop-zone.css";
import { useRef, useState } from "preact/hooks";
import { Button } from "../../../report/ui/common/controls.tsx";
import { Editor } from "./editor.tsx";
import { chosenFiles, pastedFile, type Reading } from "./input-files.ts";

interface OpenProps {
  readonly onFiles: (reading: Reading) => void;
}

/** With `isCompact`, it fits into the inspector. */
export function DropZone({ onFiles, isCompact = false }: OpenProps & { readonly isCompact?: boolean }) {
  return (
    <div class="drop-zone" data-compact={isCompact}>
      <b>{isCompact ? "Drop your manifests here to check them" : "Drop your files here"}</b>
      {!isCompact && (
        <p class="muted">
          A folder of Kubernetes manifests, the output of <code>kubectl get -o yaml</code>, a CSV or Excel
          table of services (name, replicas, CPU, memory), a scenario or a downloaded study. For a Helm chart,
          drop the output of <code>helm template</code>, or run <code>seatrial init CHART</code> in a
          terminal. Your files stay on this machine: the page makes no network requests.
        </p>
      )}
      <div class="row">
        <Picker label="Choose a folder" isFolder onFiles={onFiles} />
        <Picker label="Choose files" isFolder={false} onFiles={onFiles} />
      </div>
    </div>
  );
}

export function PasteBox({ onFiles }: OpenProps) {
  const [text, setText] = useState("");
  return (
    <>
      <h3>Or paste a table, YAML or JSON</h3>
      <Editor label="A table, YAML or JSON" text={text} onText={setText} />
      <div class="row">
        <Button primary disabled={text.trim() === ""} onClick={() => onFiles(pastedFile(text))}>
          Use this text
        </Button>
      </div>
    </>
  );
}

export function Picker({
  label,
  isFolder,
  onFiles,
}: OpenProps & { readonly label: string; readonly isFolder: boolean }) {
  const ref = useRef<HTMLInputElement>(null);
  const choose = (): void => {
    if (ref.current === null) return;
    ref.current.webkitdirectory = isFolder;
    ref.current.click();
  };
  return (
    <>
      <Button onClick={choose}>{label}</Button>
      <input
        type="file"
        multiple
        hidden
        ref={ref}
        onChange={({ currentTarget: input }) => {
          if (input.files !== null && input.files.length > 0) onFiles(chosenFiles(input.files));
          input.value = "";
        }}
      />
    </>
  );
}
