/** A repository whose files are not on a disk, as in the web page. No program can render it. */
import type { FileSource } from "../../kube/read/file-source.js";
import type { Checked, FixedSources } from "./fixes/at-source.js";
import { plainRenderer } from "./render/plain.js";
import type { Render, Repository } from "./types.js";

export interface Checkout {
  readonly root: string;
  /** It reads nothing outside `root`. */
  readonly from: FileSource;
  /** The names of the repository, as in the last part of its URLs. */
  readonly names: readonly string[];
  readonly render: Render;
  /** Moves findings and fixes to their sources. Without it, they stay at the objects. `paths` are the checked ones. */
  fixAtSource?(
    repository: Repository,
    checked: Checked,
    paths: readonly string[],
    unsafeFixes: boolean,
  ): Promise<FixedSources>;
  /** Removes the temporary files. */
  close(): void;
}

export function checkoutInMemory(from: FileSource): Checkout {
  return { root: ".", from, names: [], render: plainRenderer(from), close: () => {} };
}
