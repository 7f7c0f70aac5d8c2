/** Files that the user drops, chooses or pastes. Read here and nowhere sent. */
import type { GivenFile } from "../messages.js";

/** What a page does not take, in words. */
export class Refused extends Error {
  override readonly name = "Refused";
}

/** Beyond these a browser's tab is in danger; the command line has no such limits. */
const BYTES_MAX = 200_000_000;
const FILES_MAX = 5_000;

/** In folders: what a scenario can name, and what tells a chart or a kustomization. */
const READ = /\.(?:ya?ml|json|csv)$|^Kustomization$/i;
/** Of what a project uses or makes, not of what it is. */
const PASSED_OVER = /^(?:\..*|node_modules|vendor)$/;

interface Found {
  readonly path: string;
  readonly file: File;
}

/** What was dropped, folders with all that is below them. Throws {@link Refused}. */
export async function droppedFiles(transfer: DataTransfer): Promise<GivenFile[]> {
  // The list of items is gone after the first wait.
  const entries = [...transfer.items].flatMap((item) => item.webkitGetAsEntry() ?? []);
  const found: Found[] = [];
  for (const entry of entries) await walk(entry, found, true);
  return contents(found);
}

/** What was chosen by a picker. Throws {@link Refused}. */
export function chosenFiles(list: FileList): Promise<GivenFile[]> {
  const found = [...list].map((file) => ({ path: file.webkitRelativePath || file.name, file }));
  return contents(
    found.filter(({ path }) => {
      const steps = path.split("/");
      return (
        steps.length === 1 || (READ.test(steps.at(-1) ?? "") && !steps.some((step) => PASSED_OVER.test(step)))
      );
    }),
  );
}

export function pastedFile(text: string): GivenFile {
  return { path: "pasted.yaml", bytes: new TextEncoder().encode(text) };
}

async function walk(entry: FileSystemEntry, found: Found[], isNamed: boolean): Promise<void> {
  if (!isNamed && PASSED_OVER.test(entry.name)) return;
  if (found.length > FILES_MAX) return;
  if (isFile(entry)) {
    if (!isNamed && !READ.test(entry.name)) return;
    const file = await new Promise<File>((resolve, reject) => entry.file(resolve, reject));
    found.push({ path: entry.fullPath.replace(/^\//, ""), file });
    return;
  }
  const reader = (entry as FileSystemDirectoryEntry).createReader();
  for (;;) {
    // A folder comes in parts, until an empty one.
    const part = await new Promise<FileSystemEntry[]>((resolve, reject) =>
      reader.readEntries(resolve, reject),
    );
    if (part.length === 0) return;
    for (const inside of part) await walk(inside, found, false);
  }
}

function isFile(entry: FileSystemEntry): entry is FileSystemFileEntry {
  return entry.isFile;
}

async function contents(found: readonly Found[]): Promise<GivenFile[]> {
  if (found.length === 0) throw new Refused("No YAML or JSON files were found.");
  if (found.length > FILES_MAX)
    throw new Refused(
      `There are more than ${FILES_MAX} files. Choose a folder that contains only the manifests, or use the command line: seatrial init FOLDER`,
    );
  const size = found.reduce((sum, { file }) => sum + file.size, 0);
  if (size > BYTES_MAX)
    throw new Refused(
      `These files total ${Math.round(size / 1e6)} MB, and this page accepts at most ${BYTES_MAX / 1e6} MB. Use the command line instead: seatrial init FILE`,
    );
  return Promise.all(
    found.map(async ({ path, file }) => ({ path, bytes: new Uint8Array(await file.arrayBuffer()) })),
  );
}
