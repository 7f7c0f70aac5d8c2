/** Reads the files that the user drops, selects or pastes. They never leave the browser. */
import type { InputFile } from "../messages.js";

/** The page cannot accept these files. The message is for the user. */
export class RejectedFiles extends Error {
  override readonly name = "Refused";
}

/** Larger inputs could crash the browser tab. The command line has no such limits. */
const BYTES_MAX = 200_000_000;
const FILES_MAX = 5_000;

/**
 * The files read from folders: those that a scenario can refer to, and those that identify a Helm chart or a
 * kustomization.
 */
const RELEVANT_FILES = /\.(?:ya?ml|json|csv)$|^Kustomization$/i;
/** Hidden files and dependency folders are skipped. */
const SKIPPED_NAMES = /^(?:\..*|node_modules|vendor)$/;

interface Found {
  readonly path: string;
  readonly file: File;
}

/** Reads the dropped files, including folders recursively. Throws {@link RejectedFiles}. */
export async function droppedFiles(transfer: DataTransfer): Promise<InputFile[]> {
  // The entries are collected synchronously, because the browser clears the item list after the first
  // `await`.
  const entries = [...transfer.items].flatMap((item) => item.webkitGetAsEntry() ?? []);
  const found: Found[] = [];
  for (const entry of entries) await walk(entry, found, true);
  return contents(found);
}

/** Reads the files from a file picker. Throws {@link RejectedFiles}. */
export function chosenFiles(list: FileList): Promise<InputFile[]> {
  const found = [...list].map((file) => ({ path: file.webkitRelativePath || file.name, file }));
  return contents(
    found.filter(({ path }) => {
      const segments = path.split("/");
      return (
        segments.length === 1 ||
        (RELEVANT_FILES.test(segments.at(-1) ?? "") &&
          !segments.some((segment) => SKIPPED_NAMES.test(segment)))
      );
    }),
  );
}

export function pastedFile(text: string): InputFile {
  return { path: "pasted.yaml", bytes: new TextEncoder().encode(text) };
}

async function walk(entry: FileSystemEntry, found: Found[], isTopLevel: boolean): Promise<void> {
  if (!isTopLevel && SKIPPED_NAMES.test(entry.name)) return;
  if (found.length > FILES_MAX) return;
  if (isFile(entry)) {
    if (!isTopLevel && !RELEVANT_FILES.test(entry.name)) return;
    const file = await new Promise<File>((resolve, reject) => entry.file(resolve, reject));
    found.push({ path: entry.fullPath.replace(/^\//, ""), file });
    return;
  }
  const reader = (entry as FileSystemDirectoryEntry).createReader();
  for (;;) {
    // `readEntries` returns a folder in batches and ends with an empty one.
    const batch = await new Promise<FileSystemEntry[]>((resolve, reject) =>
      reader.readEntries(resolve, reject),
    );
    if (batch.length === 0) return;
    for (const child of batch) await walk(child, found, false);
  }
}

function isFile(entry: FileSystemEntry): entry is FileSystemFileEntry {
  return entry.isFile;
}

async function contents(found: readonly Found[]): Promise<InputFile[]> {
  if (found.length === 0) throw new RejectedFiles("No YAML or JSON files were found.");
  if (found.length > FILES_MAX)
    throw new RejectedFiles(
      `There are more than ${FILES_MAX} files. Choose a folder that contains only the manifests, or use the command line: seatrial init FOLDER`,
    );
  const size = found.reduce((sum, { file }) => sum + file.size, 0);
  if (size > BYTES_MAX)
    throw new RejectedFiles(
      `These files total ${Math.round(size / 1e6)} MB, and this page accepts at most ${BYTES_MAX / 1e6} MB. Use the command line instead: seatrial init FILE`,
    );
  return Promise.all(
    found.map(async ({ path, file }) => ({ path, bytes: new Uint8Array(await file.arrayBuffer()) })),
  );
}
