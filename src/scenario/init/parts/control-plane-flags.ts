/** Reads the control plane's settings from the command lines of its static pods, as kubeadm and RKE2 run them. */

import { formatDuration, parseCompactDuration } from "../../../base/units/time.ts";
import { ETCD_VERSION_DEFAULT, settingsOfVersion } from "../../../etcd/versions.ts";
import type { Pod } from "../../../kube/api/pods.ts";
import { flagValue } from "../../../kube/read/command-flags.ts";
import { detectControlPlane } from "../../../kube/rules/control-plane-detection.ts";
import type { ControlPlaneInput } from "../../schema/control-plane.ts";
import type { ScenarioFields } from "../../schema/scenario.ts";
import type { ClusterFacts } from "../facts.ts";
import { type Contribution, combined } from "../part.ts";
import { hasOwnControlPlane } from "./control-plane.ts";

/** Returns the value of a scenario field, or undefined if the flag's value is not valid. */
type Parse = (text: string) => unknown;

const duration: Parse = (text) => {
  const us = parseCompactDuration(text);
  return us === undefined || us <= 0 ? undefined : formatDuration(us);
};
const number: Parse = (text) => (/^\d+(?:\.\d+)?$/.test(text) ? Number(text) : undefined);
const milliseconds: Parse = (text) => duration(`${text}ms`);
const flag: Parse = (text) => !/^(?:false|f|0)$/i.test(text);

const leaderElection = (below: string): Record<string, readonly [string, Parse]> => ({
  "leader-elect-lease-duration": [`${below}.leaseDuration`, duration],
  "leader-elect-renew-deadline": [`${below}.renewDeadline`, duration],
  "leader-elect-retry-period": [`${below}.retryPeriod`, duration],
});

/** For each program, the field below `controlPlane` that each of its flags sets. */
const FLAGS: Readonly<Record<string, Readonly<Record<string, readonly [field: string, parse: Parse]>>>> = {
  "kube-controller-manager": {
    "node-monitor-period": ["controllerManager.nodeMonitorPeriod", duration],
    "node-monitor-grace-period": ["controllerManager.nodeMonitorGracePeriod", duration],
    "node-eviction-rate": ["controllerManager.nodeEvictionRate", number],
    "secondary-node-eviction-rate": ["controllerManager.secondaryNodeEvictionRate", number],
    "unhealthy-zone-threshold": ["controllerManager.unhealthyZoneThreshold", number],
    "large-cluster-size-threshold": ["controllerManager.largeClusterSizeThreshold", number],
    "kube-api-qps": ["controllerManager.kubeAPIQPS", number],
    "kube-api-burst": ["controllerManager.kubeAPIBurst", number],
    "disable-force-detach-on-timeout": ["controllerManager.disableForceDetachOnTimeout", flag],
    ...leaderElection("controllerManager.leaderElection"),
  },
  "kube-apiserver": {
    "default-not-ready-toleration-seconds": ["apiServer.defaultNotReadyTolerationSeconds", number],
    "default-unreachable-toleration-seconds": ["apiServer.defaultUnreachableTolerationSeconds", number],
    "max-requests-inflight": ["apiServer.maxRequestsInflight", (text) => number(text) || undefined],
    "max-mutating-requests-inflight": [
      "apiServer.maxMutatingRequestsInflight",
      (text) => number(text) || undefined,
    ],
  },
  etcd: {
    "heartbeat-interval": ["etcd.heartbeatInterval", milliseconds],
    "election-timeout": ["etcd.electionTimeout", milliseconds],
    "snapshot-count": ["etcd.snapshotCount", (text) => number(text) || undefined],
  },
};

export function controlPlaneFlagsPart(facts: ClusterFacts): Contribution {
  const stated = facts.own.cluster.controlPlane ?? {};
  const pods = facts.given
    .filter((object) => object.kind === "Pod")
    .filter((pod) => pod.staticCommand !== undefined && (programOf(pod) !== "etcd" || simulatesEtcd(facts)));
  const instancesOf = (program: string): Pod[] => pods.filter((pod) => programOf(pod) === program);
  return combined([
    ...Object.entries(FLAGS).flatMap(([program, flags]) =>
      Object.entries(flags).flatMap(([name, [field, parse]]) =>
        isOverridden(field, stated) ? [] : setting(instancesOf(program), name, field, parse),
      ),
    ),
    stated.etcd?.version === undefined ? etcdVersion(instancesOf("etcd")) : {},
  ]);
}

/** A control plane whose etcd is not simulated accepts no settings for it. */
function simulatesEtcd(facts: ClusterFacts): boolean {
  const { managed, etcd } = facts.own.cluster.controlPlane ?? {};
  if (managed === true || etcd?.external === true) return false;
  const detected = detectControlPlane(facts.nodes);
  return hasOwnControlPlane(facts) || (detected?.kind === "stacked" && detected.etcd !== "external");
}

/** The timers of etcd, and those of the leader election, limit each other, so the user's replace them as a set. */
function isOverridden(field: string, { etcd = {}, controllerManager }: ControlPlaneInput): boolean {
  if (field.includes(".leaderElection.")) return controllerManager?.leaderElection !== undefined;
  if (field === "etcd.snapshotCount") return etcd.snapshotCount !== undefined;
  return field.startsWith("etcd.") && (etcd.heartbeatInterval ?? etcd.electionTimeout) !== undefined;
}

/** Reads the tag of the image. Members differ during an upgrade, and not every release is simulated. */
function etcdVersion(instances: readonly Pod[]): Contribution {
  const field = "controlPlane.etcd.version";
  const tags = instances.flatMap(
    ({ spec }) => /:v?(\d+\.\d+\.\d+)/.exec(spec.containers[0]?.image ?? "")?.[1] ?? [],
  );
  const version = tags.find((tag) => settingsOfVersion(tag) !== undefined);
  const other = tags.find((tag) => tag !== version);
  const text = `etcd ${version ?? ETCD_VERSION_DEFAULT}, although a static pod runs ${other}`;
  return {
    ...(version && {
      spec: { controlPlane: { etcd: { version } } },
      comments: { [field]: "the image of the static pod" },
    }),
    assumptions: other === undefined ? [] : [{ text, field }],
  };
}

function setting(instances: readonly Pod[], name: string, field: string, parse: Parse): Contribution[] {
  const texts = instances.map(({ staticCommand = [] }) => flagValue(staticCommand, name));
  const text = texts.find((one) => one !== undefined);
  const value = text === undefined ? undefined : parse(text);
  if (value === undefined) return [];
  const path = `controlPlane.${field}` as const;
  const spec = path
    .split(".")
    .reduceRight<unknown>((below, key) => ({ [key]: below }), value) as ScenarioFields;
  const differs = texts.some((one) => one !== text);
  const assumptions = differs ? [{ text: `--${name}=${text} on every control plane node`, field: path }] : [];
  return [{ spec, comments: { [path]: `--${name} of the static pod` }, assumptions }];
}

function programOf({ metadata, spec }: Pod): string | undefined {
  return metadata.labels.component ?? spec.containers[0]?.name;
}
