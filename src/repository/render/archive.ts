/** Unpacks a packaged chart, so that its files get the same inspection as those of a folder. */
import { gunzipSync } from "node:zlib";
import { Parser } from "tar/core";
import { attempt } from "../../kube/read/files.ts";
import { RenderFailure } from "./failure.ts";

/** Helm's own limit for an unpacked chart. */
export const CHART_BYTES_MAX = 100 << 20;

/** Returns the regular files by their path below the archive's top folder. Links are left out. */
export function unpackChart(archive: Uint8Array, name: string): Map<string, Uint8Array> {
  const files = attempt(() => filesIn(gunzipSync(archive, { maxOutputLength: CHART_BYTES_MAX })));
  if (files?.has("Chart.yaml") !== true)
    throw new RenderFailure(`${name} is not a valid chart archive; package or download it again`);
  return files;
}

/** Returns undefined if a path could lead out of the chart. Throws if the archive is damaged. */
function filesIn(tar: Uint8Array): Map<string, Uint8Array> | undefined {
  const files = new Map<string, Uint8Array>();
  // Unlike the package's other readers, the parser does not unpack a second layer of compression, which would evade the limit.
  const parser = new Parser({ strict: true });
  parser.push(tar);
  parser.end();
  for (let event = parser.next(); event !== undefined; event = parser.next()) {
    if (event.type !== "entry" || event.entry.type !== "File") continue;
    const [, ...steps] = event.entry.path.split(/[/\\]/).filter(Boolean);
    if (steps.some((step) => step === ".." || step === ".")) return undefined;
    if (steps.length > 0)
      files.set(steps.join("/"), tar.subarray(parser.offset, parser.offset + event.entry.size));
  }
  return files;
}
