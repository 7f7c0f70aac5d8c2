/** The files of a repository as things to edit: where a field is written, and what the files hold after some writes. */

import { posix } from "node:path";
import { isDeepEqual, valueAt } from "../../base/units/plain-data.ts";
import { decodeText, encodeLike } from "../../base/units/text.ts";
import { formatPath } from "../../kube/read/field.ts";
import { generatedMarkOf } from "../../kube/read/generated-text.ts";
import type { Mapping } from "../../kube/read/operators/manifest.ts";
import { formatProblem } from "../../kube/read/problems.ts";
import { isEncryptedDocument } from "../../kube/read/sops.ts";
import { undecodedError } from "../../kube/read/undecoded.ts";
import { writeYaml } from "../../kube/read/yaml.ts";
import type { YamlDocument, YamlPath } from "../../kube/read/yaml-document.ts";
import { WrittenObjects } from "../../remedies/manifests/edits.ts";
import { type EditedFile, type EditOptions, editFile } from "../../remedies/manifests/in-place.ts";
import type { Blocked } from "../expand.ts";
import { listOf } from "../render/documents.ts";
import { type Disk, isInside, remembered } from "../render/repository-files.ts";
import type { EditedTexts } from "../types.ts";
import { deepValue, identityOf, parsed, stringDepth, withDeepValue } from "./data.ts";
import { nameOf } from "./differences.ts";
import { generatedText } from "./generated-files.ts";
import type { HiddenBy } from "./hidden-files.ts";
import { patchOf } from "./kustomize-patches.ts";
import type { Origin, Place, Spot, Write } from "./origins.ts";

export interface Edited {
  readonly files: readonly EditedFile[];
  readonly texts: EditedTexts;
  /** For each file that cannot take its writes, the reason. */
  readonly problems: ReadonlyMap<string, string>;
}

export class SourceFiles {
  readonly #disk: Disk;
  readonly #hiddenBy: HiddenBy;
  readonly #options: EditOptions;
  readonly #checked: readonly string[];
  readonly #blocked: readonly Blocked[];
  readonly #earlier: ReadonlyMap<string | undefined, string>;
  readonly #edited = new Map<string, { readonly key: string; readonly result: EditedFile | string[] }>();

  /** `checked` has the paths whose readers are all known. `earlier` are edits that are not on the disk yet. */
  constructor(
    { disk, hiddenBy }: { readonly disk: Disk; readonly hiddenBy: HiddenBy },
    checked: readonly string[],
    blocked: readonly Blocked[],
    earlier: EditedTexts,
    options: EditOptions = {},
  ) {
    this.#options = options;
    this.#disk = disk;
    this.#hiddenBy = hiddenBy;
    this.#blocked = blocked;
    this.#earlier = new Map([...earlier].map(([path, text]) => [disk.locate(path), text]));
    this.#checked = checked.flatMap((path) => disk.locate(path) ?? []);
  }

  /** A file outside the repository, in an archive or in a downloaded chart has no text. */
  readonly text = remembered((file: string): string | undefined => {
    const bytes = this.#bytes(file);
    return bytes && decodeText(bytes);
  });

  readonly documents = remembered((file: string) => parsed(this.text(file) ?? "", file));

  /** One name for a file that has several through links. */
  canonical(file: string): string {
    return this.#disk.canonical(file);
  }

  isInRepository(file: string): boolean {
    return this.#disk.locate(file) !== undefined;
  }

  /** Outside the checked paths, a file may have readers that the check knows nothing of. */
  isChecked(file: string): boolean {
    const real = this.#disk.locate(file);
    return real !== undefined && this.#checked.some((path) => isInside(real, path));
  }

  /** Says why a change to the file could not be committed or reviewed, as in "Git ignores". It is undefined for most files. */
  whyHidden(file: string, document = 0): string | undefined {
    if (isEncryptedDocument(this.documents(file)[document]?.data)) return "SOPS encrypts";
    return this.#hiddenBy(this.canonical(file));
  }

  /** Returns where the file has the object that a document was read or derived from. A template has none. */
  spotOf({ file, data, positionOf }: YamlDocument): Spot | undefined {
    const chart = /^(.*?)(?:^|\/)templates\//.exec(file)?.[1];
    if (chart !== undefined && this.text(posix.join(chart, "Chart.yaml")) !== undefined) return undefined;
    // A generated ConfigMap has the position of the kustomization that generates it.
    const [start, { kind }] = [positionOf([]), nameOf(data)];
    return this.#objects(file).find((one) => one.kind === kind && isDeepEqual(one.start, start))?.spot;
  }

  readonly #objects = remembered((file: string) =>
    this.documents(file).flatMap((one, document) =>
      new WrittenObjects([one]).all().map(({ path, manifest }) => ({
        kind: nameOf(manifest).kind,
        start: one.positionOf(path),
        spot: { file, document, path },
      })),
    ),
  );

  valueAt({ file, document, path }: Spot): unknown {
    return deepValue(this.documents(file)[document]?.data, path);
  }

  /** Returns the line of the field, or of its nearest parent. */
  placeOf({ file, document, path }: Spot): Place {
    const own = this.documents(file)[document];
    const depth = stringDepth(own?.data, path);
    const line = own?.positionOf(depth < 0 ? path : path.slice(0, depth)).line ?? 1;
    const isLiteral =
      depth >= 0 && /\|[-+]?\s*(?:#.*)?\r?$/.test(this.text(file)?.split("\n")[line - 1] ?? "");
    const [inner] = isLiteral ? parsed(String(valueAt(own?.data, path.slice(0, depth)))) : [];
    return { file, line: line + (inner?.positionOf(path.slice(depth)).line ?? 0) };
  }

  /** Returns the origin of a field that this write changes directly. */
  originOf(write: Write, ...more: Write[]): Origin {
    const { file, document } = write;
    const place = this.placeOf(write.op === "patch" ? { file, document, path: ["patches"] } : write);
    const text = this.text(file) ?? "";
    const generated = this.documents(file)[document]?.generated ?? generatedMarkOf(file, text);
    if (generated !== undefined) return { place, routes: [], obstacle: generatedText(file, generated) };
    const hidden = this.whyHidden(file, document);
    if (hidden !== undefined) {
      const field = write.op === "set" ? formatPath(write.path) : "it";
      const obstacle = `${hidden} ${file}, so it is not edited. Change ${field} there, or move it to a plain file in Git.`;
      return { place, routes: [], obstacle };
    }
    const reader = this.#blockedReader(file);
    if (reader !== undefined) {
      const { kind, name } = nameOf(reader.document.data);
      const obstacle = `${kind} ${name} also reads ${file}, and cannot be rendered to verify the change.`;
      return { place, routes: [], obstacle };
    }
    const writes = [write, ...more].map((one) => ({ ...one, file: this.canonical(one.file) }));
    return { place, routes: [{ places: [place], writes }] };
  }

  readonly #blockedReader = remembered((file: string) => {
    const real = this.#disk.locate(file) ?? file;
    return this.#blocked.find(({ paths = [] }) =>
      paths.some((path) => isInside(real, this.#disk.locate(path) ?? path)),
    );
  });

  /** Writes nothing to the disk. */
  edit(writes: readonly Write[]): Edited {
    const files: EditedFile[] = [];
    const problems = new Map<string, string>();
    for (const [file, own] of Map.groupBy(writes, (write) => write.file)) {
      const key = identityOf(own);
      const known = this.#edited.get(file);
      const result = known?.key === key ? known.result : this.#editFile(file, own);
      this.#edited.set(file, { key, result });
      if (Array.isArray(result)) problems.set(file, `${result[0]}.`);
      else
        files.push({
          ...result,
          realPath: this.#disk.locate(file),
          shown: own.map((write) => this.#shownBy(write)),
        });
    }
    return { files, problems, texts: new Map(files.map(({ path, bytes }) => [path, decodeText(bytes)])) };
  }

  #bytes(file: string): Uint8Array | undefined {
    const real = this.#disk.locate(file);
    if (real === undefined) return undefined;
    const text = this.#earlier.get(real);
    return text === undefined ? this.#disk.bytesAt(real) : Buffer.from(text);
  }

  #editFile(file: string, writes: readonly Write[]): EditedFile | string[] {
    const bytes = this.#bytes(file);
    const [first] = writes;
    if (bytes === undefined && first?.op === "create" && this.#disk.locate(file) !== undefined) {
      const text = writes.map(({ value }) => writeYaml(value)).join("---\n");
      return { path: file, original: new Uint8Array(), bytes: Buffer.from(text), isNew: true };
    }
    const changed = [...Map.groupBy(writes, ({ document }) => document)]
      .sort(([a], [b]) => a - b)
      .map(([index, own]) => {
        const original = this.documents(file)[index];
        const created = own.flatMap((write) => (write.op === "create" ? [write.value] : []));
        return { original, data: [...own, ...patchWrites(own)].reduce(applied, original?.data), created };
      });
    const existing = changed.flatMap(({ original, ...rest }) => (original ? [{ original, ...rest }] : []));
    if (bytes === undefined || existing.length > 0) return editFile(file, bytes, existing, this.#options);
    // A values file may have only comments.
    const comments = decodeText(bytes);
    const undecoded = undecodedError(comments, file);
    if (undecoded !== undefined) return [formatProblem(undecoded)];
    const added = `${/[^\n]$/.test(comments) ? "\n" : ""}${writeYaml(changed[0]?.data)}`;
    const text = comments + (comments.includes("\r\n") ? added.replaceAll("\n", "\r\n") : added);
    return { path: file, original: bytes, bytes: encodeLike(bytes, text) };
  }

  #shownBy(write: Write): unknown {
    if (write.op === "patch") return ["patches", patchWrites([write]).map(({ value }) => value)];
    const old = write.op === "set" ? this.valueAt(write) : undefined;
    return [write.path, write.value ?? null, old ?? null];
  }
}

function applied(data: unknown, { op, path, value }: Write): unknown {
  if (op === "set") return withDeepValue(data, path, value);
  return op === "append" ? withDeepValue(data, path, [...listOf(valueAt(data, path)), value]) : data;
}

/** Returns one entry of `patches` for each patched object. */
function patchWrites(writes: readonly Write[]): Write[] {
  const patches = writes.filter((write) => write.op === "patch");
  return [...Map.groupBy(patches, ({ target }) => identityOf(target)).values()].flatMap(
    ([first, ...rest]) => {
      if (first === undefined) return [];
      const { file, document, target, before } = first;
      const edited = [first, ...rest].reduce<unknown>(
        (data, one) => withDeepValue(data, one.path, one.value),
        before,
      );
      const path: YamlPath = ["patches"];
      return [
        {
          op: "append",
          file,
          document,
          path,
          value: { target, patch: patchOf({ before, after: edited as Mapping }, { name: target.name }).text },
        },
      ];
    },
  );
}
