/**
 * The start section. Files can be dropped anywhere on the page, selected or pasted, or a shipped scenario can
 * be chosen.
 */

import type { TextFile } from "../../../kube/read/texts.js";
import { element } from "../../../report/page/colours.js";
import { questionOf } from "../../../scenario/question.js";
import type { Folder, InputFile } from "../messages.js";
import { chosenFiles, droppedFiles, pastedFile, RejectedFiles } from "./input-files.js";
import { actionButton } from "./what-if.js";

export interface StartOptions {
  /** All files in scenarios/. */
  readonly shipped: readonly TextFile[];
  readonly onFiles: (files: readonly InputFile[]) => void;
  readonly onScenario: (folder: Folder) => void;
  readonly onRejected: (line: string) => void;
}

export function startSection({ shipped, onFiles, onScenario, onRejected }: StartOptions): HTMLElement {
  const open = (reading: Promise<readonly InputFile[]>): void => {
    reading.then(onFiles, (error: unknown) =>
      onRejected(
        error instanceof RejectedFiles ? error.message : `The files could not be read (${String(error)}).`,
      ),
    );
  };
  const root = element("section", "drop");
  root.append(
    element("h2", "", "Drop your files here"),
    element(
      "p",
      "",
      "Use a folder of Kubernetes manifests, the output of kubectl get -o yaml, or a scenario. Your files stay on this machine: the page uploads nothing.",
    ),
  );
  const pickers = element("div", "controls");
  for (const [text, isFolder] of [
    ["Choose files", false],
    ["Choose a folder", true],
  ] as const) {
    const input = element("input");
    input.type = "file";
    input.multiple = true;
    input.webkitdirectory = isFolder;
    input.hidden = true;
    input.addEventListener("change", () => {
      if (input.files !== null && input.files.length > 0) open(chosenFiles(input.files));
      input.value = "";
    });
    pickers.append(
      actionButton(text, () => input.click()),
      input,
    );
  }
  const text = element("textarea");
  text.setAttribute("aria-label", "YAML or JSON");
  const paste = element("details");
  paste.append(
    element("summary", "", "Paste YAML or JSON"),
    text,
    actionButton("Use this text", () => onFiles([pastedFile(text.value)])),
  );
  root.append(pickers, paste, shippedChoice(shipped, onScenario));
  acceptDrops(open);
  return root;
}

function shippedChoice(shipped: readonly TextFile[], onScenario: StartOptions["onScenario"]): HTMLElement {
  const choice = element("select");
  choice.setAttribute("aria-label", "Example scenario");
  for (const { path, text } of shipped) {
    const [, name] = /^([^/]+)\/scenario\.yaml$/.exec(path) ?? [];
    if (name !== undefined && /^kind: Scenario$/m.test(text))
      choice.append(new Option(`${name}: ${questionOf(text)}`, path));
  }
  const defaultPath = "node-failure-defaults/scenario.yaml";
  choice.value = defaultPath;
  const row = element("div", "controls");
  row.append(
    element("span", "", "Or try an example scenario:"),
    choice,
    actionButton("Run", () => onScenario({ path: choice.value, files: shipped })),
  );
  return row;
}

function acceptDrops(open: (reading: Promise<readonly InputFile[]>) => void): void {
  document.addEventListener("dragover", (event) => {
    event.preventDefault();
    document.body.classList.add("over");
  });
  document.addEventListener("dragleave", (event) => {
    if (event.relatedTarget === null) document.body.classList.remove("over");
  });
  document.addEventListener("drop", (event) => {
    event.preventDefault();
    document.body.classList.remove("over");
    if (event.dataTransfer !== null && event.dataTransfer.items.length > 0)
      open(droppedFiles(event.dataTransfer));
  });
  document.addEventListener("paste", (event) => {
    const isTyped = event.target instanceof HTMLTextAreaElement || event.target instanceof HTMLInputElement;
    const text = event.clipboardData?.getData("text/plain") ?? "";
    if (!isTyped && text.trim() !== "") open(Promise.resolve([pastedFile(text)]));
  });
}
