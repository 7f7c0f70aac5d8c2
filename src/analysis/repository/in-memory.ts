/** A repository whose files are not on a disk, as in the web page. No program can render it. */
import type { FileSource } from "../../kube/read/file-source.js";
import { plainRenderer } from "./render/plain.js";
import type { Render } from "./types.js";

export interface Checkout {
  readonly root: string;
  /** It reads nothing outside `root`. */
  readonly from: FileSource;
  /** The names of the repository, as in the last part of its URLs. */
  readonly names: readonly string[];
  readonly render: Render;
  /** Removes the temporary files. */
  close(): void;
}

export function checkoutInMemory(from: FileSource): Checkout {
  return { root: ".", from, names: [], render: plainRenderer(from), close: () => {} };
}
