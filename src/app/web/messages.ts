/** What the page and the engine's worker say to each other. Plain data only. */

import type { TextFile } from "../../kube/read/texts.js";
import type { PageData } from "../../report/page-data.js";
import type { Summary } from "../../report/summary.js";
import type { Lane } from "./beliefs.js";
import type { Change } from "./changes.js";
import type { Playback } from "./playback.js";

/** A file as it was dropped or chosen. */
export interface GivenFile {
  /** Below what was dropped, "/"-separated. */
  readonly path: string;
  readonly bytes: Uint8Array;
}

/** A scenario with all files that it names. */
export interface Folder {
  /** Of the scenario, in `files`. */
  readonly path: string;
  readonly files: readonly TextFile[];
}

export interface RunChoice {
  /** A policy's name; "": the first, as `seatrial run`; "*": all, side by side, as `seatrial compare`. */
  readonly policy: string;
  /** As a duration; "": as the scenario says. */
  readonly horizon: string;
  /** Replications; "": as the scenario says. */
  readonly runs: string;
}

export type EngineRequest =
  | { readonly kind: "open"; readonly files: readonly GivenFile[] }
  | {
      readonly kind: "run";
      readonly folder: Folder;
      readonly changes: readonly Change[];
      readonly choice: RunChoice;
    }
  /** Why pods wait for a node at that moment of the first run. */
  | {
      readonly kind: "explain";
      readonly folder: Folder;
      readonly choice: RunChoice;
      readonly atSeconds: number;
    }
  /** What each part of the cluster takes a node for in the first run. */
  | {
      readonly kind: "nodeViews";
      readonly folder: Folder;
      readonly choice: RunChoice;
      readonly node: string;
    };

export interface Opened {
  readonly kind: "opened";
  readonly folder: Folder;
  /** What was left out or guessed. */
  readonly notes: readonly string[];
}

/** What a page can change besides making things fail. */
export interface Changeable {
  readonly workloads: readonly {
    readonly kind: "deployment" | "statefulSet";
    readonly name: string;
    readonly replicas: number;
  }[];
  /** A node for each kind that there is: of each pool, or of a centre. */
  readonly models: readonly string[];
  /** By which pods can be placed: the scenario's own first, then the shelf's. */
  readonly policies: readonly string[];
  /** The scenario lists its policies; else there is the default alone. */
  readonly arePoliciesWritten: boolean;
  /** Seconds, by the timer's name in changes.ts. */
  readonly timers: Readonly<Record<string, number>>;
}

export interface Ran {
  readonly kind: "ran";
  readonly name: string;
  readonly question: string;
  /** With the changes in it. */
  readonly folder: Folder;
  readonly answer: Summary;
  readonly data: PageData;
  readonly playback: Playback;
  readonly policies: readonly string[];
  /** Of replication 0, by policy. */
  readonly digests: readonly { readonly policy: string; readonly digest: string }[];
  readonly replications: number;
  readonly warnings: readonly string[];
  readonly changeable: Changeable;
}

export type EngineReply =
  | { readonly kind: "progress"; readonly text: string; readonly share: number }
  | Opened
  | Ran
  /** In the words of `seatrial explain`. */
  | { readonly kind: "explained"; readonly text: string }
  | { readonly kind: "lanes"; readonly lanes: readonly Lane[] }
  /** What the files or changes have wrong, a line each. */
  | { readonly kind: "invalid"; readonly lines: readonly string[] }
  /** A bug of ours. */
  | { readonly kind: "internalError"; readonly error: string };
