/**
 * Measures the time of a scheduling decision when every pod has an affinity or topology spread constraint
 * that selects the pods of its own application. A small and a large cluster run in alternating rounds.
 */

import type { TopologySpreadConstraint } from "../src/kube/api/affinity.ts";
import type { Labels } from "../src/kube/api/metadata.ts";
import { defaultProfile } from "../src/policies/profiles.ts";
import { BigCluster, type PodRule } from "./big-cluster.ts";
import { collectGarbage, formatNumber } from "./measure.ts";
import { interleaved, measurements } from "./report.ts";
import { Turnover } from "./turnover.ts";

const HOST = "kubernetes.io/hostname";
const ZONE = "topology.kubernetes.io/zone";
const SIZES = [500, 5_000] as const;
const CLASSES = 1_000;
const ROUNDS = 5;
const PROFILE = { ...defaultProfile(), percentageOfNodesToScore: 100 };

const selectorFields = (topologyKey: string, matchLabels: Labels) => ({
  topologyKey,
  labelSelector: { matchLabels, matchExpressions: [] },
  matchLabelKeys: [],
});
const term = (key: string, labels: Labels) => ({
  ...selectorFields(key, labels),
  namespaces: [],
  mismatchLabelKeys: [],
});
const preferredByHost = (labels: Labels) => ({
  required: [],
  preferred: [{ weight: 100, podAffinityTerm: term(HOST, labels) }],
});
const spread = (key: string, maxSkew: number, labels: Labels): TopologySpreadConstraint => ({
  ...selectorFields(key, labels),
  maxSkew,
  whenUnsatisfiable: "DoNotSchedule",
  nodeAffinityPolicy: "Honor",
  nodeTaintsPolicy: "Ignore",
});

const RULES: Readonly<Record<string, PodRule>> = {
  "DoNotSchedule over zones": (labels) => ({ topologySpreadConstraints: [spread(ZONE, 1, labels)] }),
  "DoNotSchedule over hosts, maxSkew 1": (labels) => ({
    topologySpreadConstraints: [spread(HOST, 1, labels)],
  }),
  "DoNotSchedule over hosts, maxSkew 2": (labels) => ({
    topologySpreadConstraints: [spread(HOST, 2, labels)],
  }),
  "required anti-affinity over hosts": (labels) => ({
    affinity: { podAntiAffinity: { required: [term(HOST, labels)], preferred: [] } },
  }),
  "preferred anti-affinity over hosts": (labels) => ({
    affinity: { podAntiAffinity: preferredByHost(labels) },
  }),
  "preferred affinity over hosts": (labels) => ({ affinity: { podAffinity: preferredByHost(labels) } }),
};

console.log(
  `All nodes scored, ${formatNumber(CLASSES)} classes, µs on ${SIZES.map(formatNumber).join(" and ")} nodes`,
);
for (const [title, rule] of Object.entries(RULES)) {
  const contenders = SIZES.map((nodes) => {
    const cluster = new BigCluster(nodes, CLASSES, rule);
    return { nodes, cluster, fast: new Turnover(cluster, PROFILE) };
  });
  for (const { fast } of contenders) fast.timed(2 * CLASSES);
  collectGarbage();
  const medianUs = await interleaved(
    ROUNDS,
    Object.fromEntries(
      contenders.map(({ nodes, fast }) => [`${formatNumber(nodes)} nodes`, () => fast.timed(500)]),
    ),
  );
  for (const { cluster, fast } of contenders) fast.compare(new Turnover(cluster, PROFILE, true), 6);
  const mismatches = contenders.reduce((sum, { fast }) => sum + fast.counters.otherwise, 0);
  const agrees = mismatches === 0;
  measurements.push({
    bench: "rules",
    of: { rule: title },
    medianUs,
    rounds: ROUNDS,
    counters: { otherwise: mismatches },
    agrees,
  });
  const [small = 0, large = 0] = Object.values(medianUs);
  console.log(
    `  ${title}: ${formatNumber(small)} and ${formatNumber(large)} (${formatNumber(large / small)}x)${agrees ? "" : "; RESULTS DIFFER"}`,
  );
  if (!agrees) process.exitCode = 1;
}
