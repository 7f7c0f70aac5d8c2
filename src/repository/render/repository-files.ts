/** The only way in which rendering reads the disk. A path that leads out of the repository does not exist. */
import { readdirSync, readFileSync, statSync } from "node:fs";
import { isAbsolute, join, relative, resolve, sep } from "node:path";
import { decodeText } from "../../base/units/text.ts";
import type { FileSource } from "../../kube/read/file-source.ts";
import { attempt, realPathOf } from "../../kube/read/files.ts";
import type { EditedTexts } from "../types.ts";

/** The files of a repository as they were when they were first read. */
export class Disk {
  readonly #cwd: string;
  readonly #root: string;
  readonly #realRoot: string;
  readonly #named: ReadonlySet<string>;
  readonly #onRead: FileSource["onRead"];
  readonly #realPath = remembered(realPathOf);

  /** `named` are files outside `root` that the user has named, and that count as part of the repository. */
  constructor(root: string, cwd: string, onRead?: FileSource["onRead"], named: readonly string[] = []) {
    this.#onRead = onRead;
    this.#cwd = this.#realPath(resolve(cwd));
    this.#root = resolve(cwd, root);
    this.#realRoot = this.#realPath(this.#root);
    this.#named = new Set(named.map((file) => resolve(this.#cwd, file)));
  }

  /** Returns the absolute path without links, if it is in the repository. `.git` is not, since it may hold a token. */
  readonly locate = remembered((path: string): string | undefined => {
    const real = this.#realPath(resolve(this.#cwd, path));
    if (this.#named.has(resolve(this.#cwd, path))) return real;
    const isOfGit = /(?:^|[/\\])\.git(?:[/\\]|$)/i.test(relative(this.#realRoot, real));
    return isInside(real, this.#realRoot) && !isOfGit ? real : undefined;
  });

  /** Returns the path without links, in the form in which it was given. */
  readonly canonical = remembered((path: string): string => {
    const real = this.locate(path);
    if (real === undefined || !isInside(real, this.#realRoot)) return path;
    const own = isAbsolute(path)
      ? join(this.#root, relative(this.#realRoot, real))
      : relative(this.#cwd, real);
    return own.replaceAll(sep, "/") || ".";
  });

  /** Reading a pipe or a device could block. */
  readonly bytesAt = remembered((real: string): Uint8Array | undefined => {
    this.#onRead?.("file", real);
    return attempt(() => (statSync(real).isFile() ? readFileSync(real) : undefined));
  });

  readonly namesAt = remembered((real: string): readonly string[] | undefined => {
    this.#onRead?.("folder", real);
    return attempt(() => readdirSync(real, { withFileTypes: true }))?.map((entry) => {
      const target = entry.isSymbolicLink() ? this.locate(join(real, entry.name)) : undefined;
      const isFolder = target === undefined ? entry : attempt(() => statSync(target));
      return isFolder?.isDirectory() === true ? `${entry.name}/` : entry.name;
    });
  });
}

/** What one render sees: the disk with the edited texts on top. It records what the render depends on. */
export class RepositoryFiles implements FileSource {
  readonly read = new Set<string>();
  readonly #disk: Disk;
  readonly #edits: ReadonlyMap<string, string>;
  readonly #opened = new Set<string>();
  readonly #listed = new Set<string>();

  constructor(disk: Disk, edited: EditedTexts) {
    this.#disk = disk;
    this.#edits = new Map([...edited].map(([path, text]) => [disk.locate(path) ?? "", text]));
  }

  canonical(path: string): string {
    return this.#disk.canonical(path);
  }

  readBytes(path: string): Uint8Array | undefined {
    const real = this.#disk.locate(path);
    if (real === undefined) return undefined;
    this.#opened.add(real);
    const text = this.#edits.get(real);
    const bytes = text === undefined ? this.#disk.bytesAt(real) : Buffer.from(text);
    if (bytes !== undefined) this.read.add(path).add(this.canonical(path));
    return bytes;
  }

  readFile(path: string): string | undefined {
    const bytes = this.readBytes(path);
    return bytes === undefined ? undefined : decodeText(bytes);
  }

  list(folder: string): string[] | undefined {
    const real = this.#disk.locate(folder);
    if (real === undefined) return undefined;
    this.#listed.add(real);
    const added = [...this.#edits.keys()]
      .filter((file) => file.startsWith(real + sep))
      .map((file) => file.slice(real.length + 1).replace(/[/\\].*/s, "/"));
    const names = this.#disk.namesAt(real);
    return names === undefined && added.length === 0
      ? undefined
      : [...new Set([...(names ?? []), ...added])].sort();
  }

  /** Whether `other` would have given the same answers to all calls so far. */
  agreesWith(other: RepositoryFiles): boolean {
    return [...this.#edits.keys(), ...other.#edits.keys()].every((file) => {
      if (this.#edits.get(file) === other.#edits.get(file)) return true;
      if (this.#opened.has(file)) return false;
      const isNew = this.#disk.bytesAt(file) === undefined;
      return !isNew || ![...this.#listed].some((folder) => file.startsWith(folder + sep));
    });
  }
}

export function isInside(path: string, folder: string): boolean {
  const steps = relative(folder, path);
  return steps.split(sep)[0] !== ".." && !isAbsolute(steps);
}

export function remembered<Key, Value>(compute: (key: Key) => Value): (key: Key) => Value {
  const known = new Map<Key, Value>();
  return (key) => known.getOrInsertComputed(key, compute);
}
