/**
 * The commands. Defining all their options would load most of Seatrial, so the list in the help comes from this table,
 * and a command's module is imported only if the command line names it.
 */
import type { Command } from "commander";
import type { Run } from "./program.ts";

interface CommandEntry {
  readonly summary: string;
  /** Imports the function that adds the command's description, arguments, options and action. */
  readonly load: () => Promise<(command: Command, run: Run) => void>;
}

export const COMMANDS: Readonly<Record<string, CommandEntry>> = {
  check: {
    summary: "find what would take a Service down, and fix it",
    load: async () => (await import("./commands/check.ts")).defineCheckCommand,
  },
  init: {
    summary: "create a scenario from a chart, manifests or a spreadsheet",
    load: async () => (await import("./commands/init.ts")).defineInitCommand,
  },
  snapshot: {
    summary: "save a running cluster's objects in a file",
    load: async () => (await import("./commands/snapshot.ts")).defineSnapshotCommand,
  },
  ui: {
    summary: "open the simulator in your browser",
    load: async () => (await import("./commands/ui.ts")).defineUiCommand,
  },
  run: {
    summary: "simulate a scenario or a study",
    load: async () => (await import("./commands/run.ts")).defineRunCommand,
  },
  compare: {
    summary: "compare scheduling policies or cluster layouts",
    load: async () => (await import("./commands/compare.ts")).defineCompareCommand,
  },
  job: {
    summary: "print a Kubernetes or Slurm job that runs shards",
    load: async () => (await import("./commands/job.ts")).defineJobCommand,
  },
  merge: {
    summary: "combine the shards of an experiment",
    load: async () => (await import("./commands/merge.ts")).defineMergeCommand,
  },
  plan: {
    summary: "find the fewest nodes that meet the objectives",
    load: async () => (await import("./commands/plan.ts")).definePlanCommand,
  },
  drill: {
    summary: "plan a drill, and compare it with the model",
    load: async () => (await import("./commands/drill.ts")).defineDrillCommand,
  },
  worst: {
    summary: "find the fewest failures that break an objective",
    load: async () => (await import("./commands/worst.ts")).defineWorstCommand,
  },
  views: {
    summary: "show how each component sees a node over time",
    load: async () => (await import("./commands/views.ts")).defineViewsCommand,
  },
  etcd: {
    summary: "simulate an etcd cluster without Kubernetes",
    load: async () => (await import("./commands/etcd.ts")).defineEtcdCommand,
  },
  explain: {
    summary: "explain why a pod is Pending and how to fix it",
    load: async () => (await import("./commands/explain.ts")).defineExplainCommand,
  },
  schedule: {
    summary: "show where a snapshot's pods go after a change",
    load: async () => (await import("./commands/schedule.ts")).defineScheduleCommand,
  },
  validate: {
    summary: "check scenarios and manifests for errors",
    load: async () => (await import("./commands/validate.ts")).defineValidateCommand,
  },
  import: {
    summary: "create a scenario from a snapshot or a trace",
    load: async () => (await import("./commands/import.ts")).defineImportCommand,
  },
  addresses: {
    summary: "show the capacity of a scenario's IP ranges",
    load: async () => (await import("./commands/addresses.ts")).defineAddressesCommand,
  },
  isolation: {
    summary: "audit or export isolation rules",
    load: async () => (await import("./commands/isolation.ts")).defineIsolationCommand,
  },
  policies: {
    summary: "list the built-in scheduling policies",
    load: async () => (await import("./commands/policies.ts")).definePoliciesCommand,
  },
  schema: {
    summary: "print a file format as a JSON Schema",
    load: async () => (await import("./commands/schema.ts")).defineSchemaCommand,
  },
  completion: {
    summary: "print a completion script for a shell",
    load: async () => (await import("./commands/completion.ts")).defineCompletionCommand,
  },
};
