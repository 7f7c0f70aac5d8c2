/**
 * The machine types of EKS, GKE and AKS by name.
 *
 * Each table in `data` has one entry per family, continued on indented lines: a name pattern in which `*`
 * stands for the size, the architecture, and then `size=vCPUs/GiB/pods` or `size=vCPUs/GiB/pods/GPUs` for each
 * size. The tables are parsed on first use.
 */
import { AKS_TYPES } from "./data/aks.ts";
import { EKS_TYPES } from "./data/eks.ts";
import { GKE_TYPES } from "./data/gke.ts";

export type Provider = "eks" | "gke" | "aks";

export interface MachineType {
  /** The provider's name for the type, such as `m6i.2xlarge`, `e2-standard-4` or `Standard_D4s_v5`. */
  readonly name: string;
  readonly provider: Provider;
  /** For example `m6i`, `e2` or `Ds_v5`. */
  readonly family: string;
  /** For example `2xlarge`, `standard-4` or `4`. */
  readonly size: string;
  readonly architecture: "amd64" | "arm64";
  readonly vcpus: number;
  /** The advertised memory. The kernel sees less. */
  readonly memoryMiB: number;
  /** The number of NVIDIA GPUs. */
  readonly gpus: number;
  /** The default pod limit. On EKS it follows from the addresses of the type's network interfaces. */
  readonly maxPods: number;
}

let byName: ReadonlyMap<string, MachineType> | undefined;

/** Looks up a type. Case is ignored, because Azure's own tools spell the same size in several ways. */
export function machineType(name: string): MachineType | undefined {
  return catalogue().get(name.toLowerCase()) ?? customGkeType(name);
}

export function machineTypes(): MachineType[] {
  return [...catalogue().values()];
}

function catalogue(): ReadonlyMap<string, MachineType> {
  byName ??= new Map(
    [...parse("eks", EKS_TYPES), ...parse("gke", GKE_TYPES), ...parse("aks", AKS_TYPES)].map((type) => [
      type.name.toLowerCase(),
      type,
    ]),
  );
  return byName;
}

function parse(provider: Provider, table: string): MachineType[] {
  return table
    .trim()
    .split(/\n(?! )/)
    .flatMap((entry) => {
      const [pattern = "", architecture, ...sizes] = entry.split(/\s+/);
      return sizes.map((word): MachineType => {
        const [size = "", numbers = ""] = word.split("=");
        const [vcpus = 0, memoryGiB = 0, maxPods = 0, gpus = 0] = numbers.split("/").map(Number);
        return {
          name: pattern.replace("*", size),
          provider,
          family: pattern.replace(/^Standard_|[.-]?\*/g, ""),
          size,
          architecture: architecture === "arm64" ? "arm64" : "amd64",
          vcpus,
          memoryMiB: Math.round(memoryGiB * 1024),
          gpus,
          maxPods,
        };
      });
    });
}

/** A custom type of Compute Engine has its vCPUs and MiB in its name, as in `n2-custom-6-20480`. */
function customGkeType(name: string): MachineType | undefined {
  const found = /^(?:(e2|n[124]d?)-)?(custom-([1-9]\d{0,2})-([1-9]\d{3,6})(?:-ext)?)$/.exec(name);
  if (found === null) return undefined;
  const [, family = "n1", size = "", vcpus, memoryMiB] = found;
  const shape = { vcpus: Number(vcpus), memoryMiB: Number(memoryMiB), gpus: 0, maxPods: 110 };
  return { name, provider: "gke", family, size, architecture: "amd64", ...shape };
}
