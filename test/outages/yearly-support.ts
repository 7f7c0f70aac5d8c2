/** Small scenarios for the tests of the yearly availability. */

import { present } from "../../src/base/assert.ts";
import type { Replication } from "../../src/base/metrics/replication.ts";
import type { ScenarioModel } from "../../src/cluster/model/model.ts";
import { simulateCluster } from "../../src/experiments/runner/simulate-cluster.ts";
import { PLAIN_CONTEXT } from "../../src/experiments/runner/worker-messages.ts";
import { loadScenario } from "../../src/scenario/compile/compile.ts";
import { memory, messages } from "../scenario/support.ts";

export const SERVICE = "service/default/app";

export interface Setup {
  readonly kind?: "Deployment" | "StatefulSet" | "Pod";
  readonly replicas?: number;
  /** Further fields of the pods' `spec`. */
  readonly pod?: object;
  /** Further fields of the scenario's `spec`. */
  readonly spec?: object;
}

export const IN_CENTRE_A = { nodeSelector: { "topology.kubernetes.io/zone": "a" } };

export const ONE_PER_CENTRE = {
  affinity: {
    podAntiAffinity: {
      requiredDuringSchedulingIgnoredDuringExecution: [
        { topologyKey: "topology.kubernetes.io/zone", labelSelector: { matchLabels: { app: "app" } } },
      ],
    },
  },
};

/** The control plane never fails here, so its leaders can renew their leases seldom, which makes long runs faster. */
const leaderElection = { leaseDuration: "15m", renewDeadline: "10m", retryPeriod: "2m" };
const CONTROL_PLANE = {
  managed: true,
  controllerManager: { leaderElection },
  scheduler: {
    configuration: {
      apiVersion: "kubescheduler.config.k8s.io/v1",
      kind: "KubeSchedulerConfiguration",
      leaderElection,
    },
  },
};

/** The centres a, b and c have one node each. The users are in a fourth centre, which never fails. */
export function scenarioOf(setup: Setup, failures: readonly object[], spec: object = {}): ScenarioModel {
  const { kind = "Deployment", replicas = 1 } = setup;
  const labels = { app: "app" };
  const pod = { containers: [{ name: "app", image: "app:1" }], ...setup.pod };
  const template = { metadata: { labels }, spec: pod };
  const workload =
    kind === "Pod"
      ? { apiVersion: "v1", kind, metadata: { name: "app", labels }, spec: pod }
      : {
          apiVersion: "apps/v1",
          kind,
          metadata: { name: "app" },
          spec: { replicas, selector: { matchLabels: labels }, template },
        };
  const service = {
    apiVersion: "v1",
    kind: "Service",
    metadata: { name: "app" },
    spec: { selector: labels, ports: [{ port: 80 }] },
  };
  const nodePools = [{ name: "w", count: 1, allocatable: { cpu: "4", memory: "16Gi" } }];
  const centres = [...["a", "b", "c"].map((name) => ({ name, nodePools })), { name: "users" }];
  const scenario = {
    apiVersion: "seatrial.dev/v1alpha1",
    kind: "Scenario",
    metadata: { name: "yearly" },
    spec: {
      warmUp: "2m",
      horizon: "15m",
      replications: 1,
      topology: { sites: [{ name: "metro", centres }] },
      controlPlane: CONTROL_PLANE,
      workload: { manifests: ["app.yaml"], traffic: [{ service: "app", from: { users: "10/s" } }] },
      failures,
      ...setup.spec,
      ...spec,
    },
  };
  const loaded = loadScenario(
    "scenario.yaml",
    memory({
      "scenario.yaml": JSON.stringify(scenario),
      "app.yaml": [workload, service].map((object) => JSON.stringify(object)).join("\n---\n"),
    }),
  );
  return present(loaded.compiled, messages(loaded).join("\n"));
}

export function runsOf(scenario: ScenarioModel): Promise<Replication[]> {
  return Promise.all(
    Array.from({ length: scenario.replications }, (_, replication) =>
      simulateCluster(scenario, { policyIndex: 0, replication }, PLAIN_CONTEXT),
    ),
  );
}
