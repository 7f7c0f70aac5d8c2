/** A repository whose files are not on a disk, as in the web page. No program can render it. */

import type { FileSource } from "../kube/read/file-source.ts";
import type { EditOptions } from "../remedies/manifests/in-place.ts";
import type { Blocked } from "./expand.ts";
import type { SourceFiles } from "./fixes/source-files.ts";
import { MissingProgram } from "./render/failure.ts";
import { plainRenderer } from "./render/plain.ts";
import type { EditedTexts, Render } from "./types.ts";

export interface Checkout {
  readonly root: string;
  /** Without Git, `root` is only a guess. */
  readonly isGit: boolean;
  /** It reads nothing outside `root`. */
  readonly from: FileSource;
  /** The links that `from` has left out of its lists so far, because they lead outside. */
  readonly linksOut: ReadonlySet<string>;
  /** The names of the repository, as in the last part of its URLs. */
  readonly names: readonly string[];
  readonly render: Render;
  /** The files in `paths` that a fix may edit. Without it, findings and fixes stay at the rendered objects. */
  sourceFiles?(
    paths: readonly string[],
    blocked: readonly Blocked[],
    edited: EditedTexts,
    options?: EditOptions,
  ): SourceFiles;
  /** Removes the temporary files. */
  close(): void;
}

export function checkoutInMemory(from: FileSource): Checkout {
  const render = plainRenderer(
    from,
    (program, subject) =>
      new MissingProgram(
        program,
        `${subject} needs ${program}, which runs only on files on a disk; use the command line`,
      ),
  );
  return { root: ".", isGit: false, from, linksOut: new Set(), names: [], render, close: () => {} };
}
