/** Writes the scenario that replays the jobs of a supercomputer's log. */
import { formatDuration, SECOND } from "../../base/units/time.ts";
import type { JobLogOptions, LogMachine } from "./job-log.ts";
import { DEFAULT_MACHINE, TASKS_FILE } from "./task-table.ts";

/** What the scenario of any trace needs. */
export interface ScenarioFrame {
  readonly name: string;
  readonly files: string;
  readonly horizon: string;
  /** The number of nodes that suits the load. */
  readonly nodes: number;
}

export function jobLogScenario(
  { name, files, horizon }: ScenarioFrame,
  { nodes, cpus }: LogMachine,
  firstSeconds: number,
  { memory = DEFAULT_MACHINE.memoryMib, resample = false, requeue = true }: JobLogOptions,
): string {
  const warmUp = `
  # The first job arrives at this time. Averages over time leave out the empty period before it.
  warmUp: ${formatDuration(firstSeconds * SECOND)}`;
  return `# Question: how do scheduling policies compare on the jobs of ${files}?
#
# Each job is a Job whose pods start together. Its run time includes its start-up, so all delays below are 0.
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata:
  name: ${name}
spec:
  seed: "1"
  replications: ${resample ? 8 : 1}
  # The last job arrives before the horizon. Each run then continues until the jobs have finished.
  horizon: ${horizon}${firstSeconds > 0 ? warmUp : ""}
  finishJobs: true
  tieBreak: first

  controlPlane:
    # Failures need "mode: full" and "managed: true".
    mode: ideal
    controllerManager: { sync: 0s, jobSyncDelay: 0s }
    scheduler: { cycle: 0s, cyclePerNode: 0s }
  kubelet: { sandbox: 0s, imagePull: 0s, container: 0s, relist: 0s, readiness: 0s, termination: 0s }

  topology:
    sites:
      - name: site
        centres:
          - name: centre
            nodePools:
              - { name: machine, count: ${nodes}, allocatable: { cpu: "${cpus}", memory: ${memory}Mi, pods: "${Math.max(1000, Math.ceil(cpus))}" } }

  workload:
    traces:
      # With "order: resampled" and more replications, each samples other jobs for the same submit times.
      - tasks: { file: ${TASKS_FILE}, order: ${resample ? "resampled" : "recorded"}, requeue: ${requeue} }

  policies:
    - Fcfs
    - EasyBackfill
    - ShortestJobFirst
    # EASY plans with the requested times. This variant knows the actual ones:
    # - { name: EasyExact, plugin: EasyBackfill, args: { times: actual } }
`;
}
