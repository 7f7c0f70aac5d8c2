/** Adds fields to a generated application that look like the cause of an outage, but change nothing. */
import { RandomStreams } from "../../src/engine/random.ts";
import { type Application, requiredNodes } from "./applications.ts";

type Fields = Record<string, unknown>;

const preferredNear = (app: string) => ({
  preferredDuringSchedulingIgnoredDuringExecution: [
    {
      weight: 1,
      podAffinityTerm: {
        topologyKey: "topology.kubernetes.io/zone",
        labelSelector: { matchLabels: { app } },
      },
    },
  ],
});

/** Each is a part of a pod spec. Every node runs Linux, none has a taint, and no pod has the label `app: absent`. */
const DECOYS: readonly Fields[] = [
  { nodeSelector: { "kubernetes.io/os": "linux" } },
  { affinity: { nodeAffinity: requiredNodes("kubernetes.io/os", "linux") } },
  { affinity: { podAffinity: preferredNear("absent") } },
  { affinity: { podAntiAffinity: preferredNear("absent") } },
  { tolerations: [{ key: "dedicated", operator: "Exists", effect: "NoSchedule" }] },
  { volumes: [{ name: "scratch", emptyDir: {} }] },
];

/** Adds each decoy with a probability of two in three. */
export function withDecoys(seed: string, application: Application): Application {
  const random = new RandomStreams(seed).stream(`decoys/${application.name}`);
  const [workload = {}, ...others] = application.manifests;
  const changed = DECOYS.filter(() => random.below(3) > 0).reduce(
    (manifest, spec) => filledIn(manifest, { spec: { template: { spec } } }),
    workload,
  );
  return { ...application, manifests: [changed, ...others] };
}

/** Adds the fields that `own` lacks, so that a decoy never replaces a planted field. */
function filledIn(own: Fields, more: Fields): Fields {
  const entries = Object.entries(more).map(([key, value]) => {
    const old = own[key];
    return [key, isMapping(old) && isMapping(value) ? filledIn(old, value) : (old ?? value)];
  });
  return { ...own, ...Object.fromEntries(entries) };
}

function isMapping(value: unknown): value is Fields {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}
