/** Unpacks a packaged chart, so that its files get the same inspection as those of a folder. */
import { gunzipSync } from "node:zlib";
import { attempt } from "../../kube/read/files.js";
import { RenderFailure } from "./failure.js";

/** Helm's own limit for an unpacked chart. */
export const CHART_BYTES_MAX = 100 << 20;
/** The size of a block of a tar file. The offsets below are those of the POSIX ustar header. */
const BLOCK = 512;

/** Returns the regular files by their path below the archive's top folder. Links are left out. */
export function unpackChart(archive: Uint8Array, name: string): Map<string, Uint8Array> {
  const invalid = new RenderFailure(`${name} is not a valid chart archive; package or download it again`);
  const tar = attempt(() => gunzipSync(archive, { maxOutputLength: CHART_BYTES_MAX }));
  if (tar === undefined) throw invalid;
  const files = new Map<string, Uint8Array>();
  let longName: string | undefined;
  for (let at = 0; at + BLOCK <= tar.length && tar[at] !== 0;) {
    const field = (offset: number, length: number): string =>
      tar.toString("utf8", at + offset, at + offset + length).replace(/\0.*/s, "");
    const size = Number.parseInt(field(124, 12), 8);
    if (!(size >= 0)) throw invalid;
    const content = tar.subarray(at + BLOCK, at + BLOCK + size);
    const type = field(156, 1);
    if (type === "0" || type === "") {
      const [, ...steps] = (longName ?? `${field(345, 155)}/${field(0, 100)}`).split(/[/\\]/).filter(Boolean);
      if (steps.some((step) => step === ".." || step === ".")) throw invalid;
      if (steps.length > 0) files.set(steps.join("/"), content);
    }
    // The next file's name is in a PAX header (x) or a GNU one (L) if it is long.
    if (type === "x") longName = /^\d+ path=(.*)$/m.exec(content.toString())?.[1];
    else longName = type === "L" ? field(BLOCK, size) : undefined;
    at += BLOCK * (1 + Math.ceil(size / BLOCK));
  }
  if (!files.has("Chart.yaml")) throw invalid;
  return files;
}
