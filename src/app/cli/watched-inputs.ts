/**
 * Notices when the input of a check changes. The input is whatever the check has read, listed or looked for, so it
 * includes a values file in another folder, and a file that does not exist yet.
 *
 * The paths are polled. Notifications from the operating system would lose track of a file that an editor replaces, are
 * limited in number, and do not arrive from network shares and some container mounts.
 */
import { readdirSync, statSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { attempt, type FileSource } from "../../kube/read/files.ts";

const POLL_INTERVAL_MIN_MS = 100;
/** In a large repository, the pause between two polls is this many times as long as a poll. */
const PAUSE_PER_POLL = 20;
/** A poll also seems long if the process was stopped or the computer slept during it. */
const POLL_INTERVAL_MAX_MS = 5000;
/** The swap, lock and backup files of Vim, Emacs and JetBrains, and the folder settings of macOS. */
const EDITOR_FILE = /^\..*\.sw[a-px]$|^4913$|~$|^\.#|^#.*#$|___jb_\w+___$|^\.DS_Store$/;

/** The version of each file or folder, by its absolute path. A missing one has no entry. */
type Versions = ReadonlyMap<string, string>;

export class WatchedInputs {
  /** The state of each path just before the check first read it, so that a change during the check counts too. */
  readonly #seen = { file: new Map<string, Versions>(), folder: new Map<string, Versions>() };

  get isEmpty(): boolean {
    return this.#seen.file.size + this.#seen.folder.size === 0;
  }

  /** Returns a source that reads from `from` and watches what it reads. */
  watching(from: FileSource): FileSource {
    const onRead: FileSource["onRead"] = (kind, path) => {
      const absolute = resolve(from.folder ?? ".", path);
      if (!this.#seen[kind].has(absolute)) this.#seen[kind].set(absolute, VERSIONS_OF[kind](absolute));
    };
    const watched = (kind: keyof typeof VERSIONS_OF, path: string): string => {
      onRead(kind, path);
      return path;
    };
    return {
      ...from,
      onRead,
      list: (folder) => from.list(watched("folder", folder)),
      readFile: (path) => from.readFile(watched("file", path)),
      readBytes: (path) => from.readBytes?.(watched("file", path)),
      readChunks: (path, range) => from.readChunks?.(watched("file", path), range),
    };
  }

  /**
   * Resolves to the changed paths once two polls in a row agree, because saving a file or switching a branch takes
   * several steps. If `signal` is aborted, it resolves to no paths. `ownFiles` returns the current test for what the
   * check itself writes.
   */
  async nextChange(ownFiles: () => (path: string) => boolean, signal: AbortSignal): Promise<string[]> {
    let previous = "";
    let pauseMs = POLL_INTERVAL_MIN_MS;
    for (;;) {
      await sleep(pauseMs, undefined, { signal }).catch(() => {});
      if (signal.aborted) return [];
      const startedMs = Date.now();
      const all = this.#changes();
      const isOwn = all.length === 0 ? undefined : ownFiles();
      const changes = all.filter(([path]) => !isOwn?.(path) && !EDITOR_FILE.test(basename(path)));
      const current = JSON.stringify(changes);
      if (changes.length > 0 && current === previous) return [...new Map(changes).keys()];
      previous = current;
      pauseMs = pauseAfter(Date.now() - startedMs);
    }
  }

  #changes(): (readonly [path: string, version: string | undefined])[] {
    return (["file", "folder"] as const).flatMap((kind) =>
      [...this.#seen[kind]].flatMap(([watched, before]) => {
        const after = VERSIONS_OF[kind](watched);
        return [...new Set([...before.keys(), ...after.keys()])]
          .filter((path) => before.get(path) !== after.get(path))
          .map((path) => [path, after.get(path)] as const);
      }),
    );
  }
}

export function pauseAfter(pollMs: number): number {
  return Math.min(Math.max(POLL_INTERVAL_MIN_MS, pollMs * PAUSE_PER_POLL), POLL_INTERVAL_MAX_MS);
}

const VERSIONS_OF = {
  file: (path: string): Versions => {
    const stats = attempt(() => statSync(path));
    // The time of the last status change also covers permissions, and a copy that keeps its modification time.
    return new Map(stats?.isFile() ? [[path, `${stats.ino} ${stats.size} ${stats.ctimeMs}`]] : []);
  },
  /** A listing shows only which entries exist. */
  folder: (path: string): Versions => {
    const names = attempt(() => readdirSync(path));
    return new Map((names ? ["", ...names] : []).map((name) => [join(path, name), "exists"]));
  },
};
