/** The examples that ship with Seatrial, grouped by theme. */
import type { TextFile } from "../../../kube/read/texts.ts";
import { questionOf } from "../../../scenario/question.ts";
import { MAIN_EXAMPLE } from "../opening.ts";

export interface Example {
  /** Its name in the address: a folder of scenarios/, or `FOLDER/study` for the study in that folder. */
  readonly name: string;
  readonly title: string;
  readonly question: string;
  /** The scenario or study file, or the folder of layouts. */
  readonly path: string;
  readonly kind: "Replay" | "Comparison" | "Study" | "etcd study" | "Layouts";
  /** The files of the layouts, each of which can be replayed. */
  readonly layouts: readonly string[];
}

export interface Theme {
  readonly title: string;
  readonly examples: readonly Example[];
}

/** The titles of the examples by theme. An example that is missing here is listed last, under its name. */
const TITLES: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  "Zone and node failures": {
    [MAIN_EXAMPLE]: "A data centre loses power",
    "node-failure-defaults": "One node fails",
    "link-cut": "A link goes down",
    "slow-centre": "A centre is slow instead of dead",
    "dns-zone-lost": "CoreDNS is in the failed zone",
    layouts: "One, two or three centres",
    "mirrored-storage": "A mirrored array and its witness",
    "postgres-layouts": "PostgreSQL across centres",
    "managed-database": "A managed database",
    "damaged-data": "A wrong DELETE, and ransomware",
    "recovery-strategies": "Four disaster recovery strategies",
  },
  "etcd and the control plane": {
    "etcd-quorum-loss": "etcd loses its quorum",
    "etcd-layouts": "Where to put etcd members",
    "etcd-flapping-link": "A flapping link",
    "etcd-wan-timers": "Timers for a WAN",
    "etcd-learner-standby": "A learner as a standby",
  },
  "Load and autoscaling": {
    "morning-peak": "An outage at the morning peak",
    "retry-storm": "A retry storm",
    cascade: "A cascading failure",
    "cascade/study": "Remedies for the cascade",
    "scale-down-in-outage": "Scaling down during an outage",
    "no-new-nodes": "The provider launches no nodes",
    "batch-night": "Nightly batch jobs",
  },
  "Networking and rollouts": {
    "front-doors/study": "Entry points compared",
    "front-doors": "VRRP failover",
    "container-networks/study": "CNI plugins compared",
    "container-networks": "Calico with a link down",
    "rolling-update": "A rolling update",
    "addresses-used-up": "No free pod IP addresses",
    "late-service": "A Service that comes late",
  },
  "Scheduling and GPUs": {
    "gpu-packing": "Packing GPU work",
    "gpu-fragmentation": "GPU fragmentation",
    "gpu-lifetimes": "Waiting for a GPU",
    "gpu-teams": "Teams that share GPUs",
    "isolation-eight-ways": "Eight isolation rules",
    "three-tenants": "Tenants that may not share a node",
  },
};

/** The scenarios whose question is which of their policies is best. They open with all policies. */
const COMPARISONS = [
  "dns-zone-lost",
  "morning-peak",
  "batch-night",
  "rolling-update",
  "gpu-packing",
  "gpu-fragmentation",
  "gpu-teams",
  "isolation-eight-ways",
];

/** A folder of layouts has no file that could hold its question. */
const LAYOUT_QUESTIONS: Readonly<Record<string, string>> = {
  layouts: "Which arrangement of centres and etcd members survives which failure?",
  "postgres-layouts":
    "Which replication mode loses writes in which failure, and how long does a failover take?",
  "recovery-strategies":
    "How much must a second cluster keep running, to take over in time when the first is lost?",
};

/** `shipped` holds all files in scenarios/. */
export function themesOf(shipped: readonly TextFile[]): Theme[] {
  const found = examplesIn(shipped);
  const themes = Object.entries(TITLES).map(([title, titles]) => ({
    title,
    examples: Object.entries(titles).flatMap(([name, text]) =>
      found.filter((example) => example.name === name).map((example) => ({ ...example, title: text })),
    ),
  }));
  const others = found.filter(({ name }) => !Object.values(TITLES).some((titles) => name in titles));
  return others.length === 0 ? themes : [...themes, { title: "More examples", examples: others }];
}

function examplesIn(shipped: readonly TextFile[]): Example[] {
  const files = shipped.flatMap(({ path, text }): Example[] => {
    const name = /^[^/]+(?=\/scenario\.yaml$)|^[^/]+\/study(?=\.yaml$)/.exec(path)?.[0];
    return name === undefined
      ? []
      : [{ name, title: name, question: questionOf(text), path, kind: kindOf(name, text), layouts: [] }];
  });
  const layouts = Object.entries(LAYOUT_QUESTIONS).map(
    ([name, question]): Example => ({
      name,
      title: name,
      question,
      path: name,
      kind: "Layouts",
      layouts: shipped.map(({ path }) => path).filter((path) => path.replace(/\/[^/]+\.yaml$/, "") === name),
    }),
  );
  return [...files, ...layouts];
}

function kindOf(name: string, text: string): Example["kind"] {
  if (/^kind: EtcdStudy$/m.test(text)) return "etcd study";
  if (/^kind: Study$/m.test(text)) return "Study";
  return COMPARISONS.includes(name) ? "Comparison" : "Replay";
}
