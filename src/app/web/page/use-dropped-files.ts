/** Accepts files that are dropped, and text that is pasted, anywhere on the page. */
import { useEffect, useState } from "preact/hooks";
import { droppedFiles, pastedFile, type Reading } from "./input-files.ts";

/** Returns whether files are being dragged over the page. Without `acceptsPaste`, pasted text is left to the view. */
export function useDroppedFiles(onFiles: (reading: Reading) => void, acceptsPaste: boolean): boolean {
  const [isOver, setOver] = useState(false);
  useEffect(() => {
    const listening = new AbortController();
    const hasFiles = ({ dataTransfer }: DragEvent): boolean => dataTransfer?.types.includes("Files") === true;
    const on = <Type extends keyof DocumentEventMap>(
      type: Type,
      handle: (event: DocumentEventMap[Type]) => void,
    ) => document.addEventListener(type, handle, { signal: listening.signal });
    on("dragover", (event) => {
      if (!hasFiles(event)) return;
      event.preventDefault();
      setOver(true);
    });
    on("dragleave", (event) => {
      if (event.relatedTarget === null) setOver(false);
    });
    on("drop", (event) => {
      if (event.dataTransfer === null || !hasFiles(event)) return;
      event.preventDefault();
      setOver(false);
      onFiles(droppedFiles(event.dataTransfer));
    });
    on("paste", ({ target, clipboardData, defaultPrevented }) => {
      if (!acceptsPaste || defaultPrevented) return;
      const isTyping = target instanceof HTMLTextAreaElement || target instanceof HTMLInputElement;
      const text = clipboardData?.getData("text/plain") ?? "";
      if (!isTyping && text.trim() !== "") onFiles(pastedFile(text));
    });
    return () => listening.abort();
  }, [onFiles, acceptsPaste]);
  return isOver;
}
