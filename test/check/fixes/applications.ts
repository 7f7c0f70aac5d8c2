/** Small applications for the tests of fixes. */

import { fail, present } from "../../../src/base/assert.ts";
import type { Mapping } from "../../../src/kube/read/operators/manifest.ts";
import { Problems } from "../../../src/kube/read/problems.ts";
import { readWithRaw } from "../../../src/kube/read/snapshot.ts";
import { writeYaml } from "../../../src/kube/read/yaml.ts";
import { readYaml } from "../../../src/kube/read/yaml-reader.ts";
import { KNOWN_PRODUCTS } from "../../../src/products/known-products.ts";
import { type FixTarget, Manifests } from "../../../src/remedies/manifests/targets.ts";
import type { Remedy, RemedyStep } from "../../../src/remedies/workloads/remedy.ts";
import { clusterFacts } from "../../../src/scenario/init/facts.ts";
import type { ApplicationsInput } from "../../../src/scenario/schema/applications.ts";

export const ZONE = "topology.kubernetes.io/zone";
export const HOSTNAME = "kubernetes.io/hostname";

export const DATA = { volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }] };

export interface Parts {
  readonly kind?: "Deployment" | "ReplicaSet" | "StatefulSet";
  readonly annotations?: Mapping;
  readonly spec?: Mapping;
  readonly pod?: Mapping;
  readonly container?: Mapping;
}

/** Returns a workload with one replica, a readiness probe and a preStop hook, and its Service. */
export function application(name: string, parts: Parts = {}): string {
  const { kind = "Deployment", annotations, spec, pod } = parts;
  const labels = { app: name };
  const container = {
    name: "main",
    image: "registry.example/server:1",
    ports: [{ containerPort: 8080 }],
    resources: { requests: { cpu: "250m", memory: "256Mi" } },
    readinessProbe: { httpGet: { path: "/", port: 8080 } },
    lifecycle: { preStop: { sleep: { seconds: 5 } } },
    ...parts.container,
  };
  const template = { metadata: { labels }, spec: { containers: [container], ...pod } };
  return (
    document(
      "apps/v1",
      kind,
      name,
      { replicas: 1, selector: { matchLabels: labels }, template, ...spec },
      annotations,
    ) + document("v1", "Service", name, { selector: labels, ports: [{ port: 80, targetPort: 8080 }] })
  );
}

export function document(
  apiVersion: string,
  kind: string,
  name: string,
  spec: Mapping,
  annotations?: Mapping,
): string {
  return `---\n${writeYaml({ apiVersion, kind, metadata: { name, annotations }, spec })}`;
}

export function budget(name: string, limit: Mapping): string {
  return document("policy/v1", "PodDisruptionBudget", name, {
    ...limit,
    selector: { matchLabels: { app: name } },
  });
}

export function claimSpec(mode = "ReadWriteOnce"): Mapping {
  return { accessModes: [mode], resources: { requests: { storage: "1Gi" } } };
}

export function claim(mode?: string): string {
  return document("v1", "PersistentVolumeClaim", "data", claimSpec(mode));
}

export function autoscaler(name: string, maxReplicas: number): string {
  const scaleTargetRef = { apiVersion: "apps/v1", kind: "Deployment", name };
  return document("autoscaling/v2", "HorizontalPodAutoscaler", name, { scaleTargetRef, maxReplicas });
}

export function manifestsOf(text: string, applications?: ApplicationsInput): Manifests {
  const documents = readYaml(text, "a.yaml", new Problems());
  const settings = { cluster: { applications: { detect: true, ...applications } } };
  return new Manifests(
    documents,
    clusterFacts(readWithRaw(documents, new Problems(), { products: KNOWN_PRODUCTS }), settings),
  );
}

/** Returns the Deployment or StatefulSet with that name. */
export function targetOf(text: string, name = "a"): FixTarget {
  const manifests = manifestsOf(text);
  return present(
    manifests.target(`deployment/default/${name}`) ?? manifests.target(`statefulset/default/${name}`),
    name,
  );
}

/** Fails unless the remedy applies. */
export function stepOf(remedy: Remedy, text: string, { name = "a", knowsNodes = false } = {}): RemedyStep {
  const step = remedy(targetOf(text, name), { zones: ["a", "b", "c"], knowsNodes });
  return step !== undefined && "edits" in step
    ? step
    : fail(`the remedy applies to ${name}: ${step?.obstacle}`);
}

export function zoneSpread(name: string, more: Mapping = {}): Mapping {
  const labelSelector = { matchLabels: { app: name } };
  return { maxSkew: 1, topologyKey: ZONE, whenUnsatisfiable: "DoNotSchedule", labelSelector, ...more };
}

export function ownTerms(name: string, topologyKey: string): Mapping {
  const term = { topologyKey, labelSelector: { matchLabels: { app: name } } };
  return { requiredDuringSchedulingIgnoredDuringExecution: [term] };
}
