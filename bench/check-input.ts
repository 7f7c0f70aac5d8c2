/** Generates the input of the `check` benchmark: applications of which one in five has a weakness. */
import {
  type Application,
  generateApplication,
  manifestText,
  WEAKNESSES,
  type WeaknessName,
} from "../tools/generators/applications.ts";
import { generateSnapshot } from "../tools/generators/clusters.ts";

const WEAK_EVERY = 5;
/** Gives about 2,000 pods for 300 Services. */
const REPLICAS_MAX = 14;
const SERVICES_PER_NODE = 5;
const KINDS = Object.keys(WEAKNESSES) as WeaknessName[];

export function manifestsWith(services: number): string {
  return manifestText(applications(services, KINDS, "bench", 8).flatMap(({ manifests }) => manifests));
}

export function snapshotWith(services: number): string {
  // The nodes of a snapshot do not include the host that `oneNode` names.
  const kinds = KINDS.filter((kind) => kind !== "oneNode");
  const nodesPerZone = Math.max(3, Math.round(services / SERVICES_PER_NODE / 3));
  const cluster = { zones: 3, nodesPerZone, cores: 48 };
  const items = generateSnapshot("1", cluster, applications(services, kinds, "b", 7));
  return JSON.stringify({ apiVersion: "v1", kind: "List", items }, null, 1);
}

/** A stride that is coprime to the number of kinds gives each size a similar mixture. */
function applications(
  count: number,
  kinds: readonly WeaknessName[],
  seed: string,
  stride: number,
): Application[] {
  return Array.from({ length: count }, (_, index) => {
    const weakness =
      index % WEAK_EVERY === 0 ? kinds[((index / WEAK_EVERY) * stride) % kinds.length] : undefined;
    return generateApplication(seed, `app-${index}`, weakness, REPLICAS_MAX);
  });
}
