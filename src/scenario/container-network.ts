/**
 * The schema and compiler of `spec.network.container`, which selects a built-in container network (CNI
 * plugin) or one described in a file.
 */
import { z } from "zod";
import { MILLISECOND } from "../base/units/time.js";
import { CONTAINER_NETWORKS } from "../cluster/container-network/rules/cni/registry.js";
import type {
  ContainerNetwork,
  Convergence,
  PathMode,
} from "../cluster/container-network/rules/cni/types.js";
import type { ContainerModel } from "../cluster/model.js";
import { readYaml } from "../kube/read/yaml-reader.js";
import type { Topology } from "../topology/topology.js";
import type { ObjectContext } from "./compile/objects.js";
import { exactlyOne, flag, oneOf, optional, withExactlyOneOf } from "./fields.js";
import { pathBeside } from "./paths.js";
import {
  duration,
  durationUs,
  fraction,
  fractionOf,
  name,
  path,
  positiveDuration,
  wholeNumber,
} from "./scalars.js";
import { addProblem, addUnknown, checkShape, type Place } from "./shape.js";

/** The standard Ethernet MTU. */
const ETHERNET_MTU = 1500;

export const container = withExactlyOneOf(
  z.strictObject({
    plugin: optional(
      z.string().min(1),
      `A container network of the shelf: ${CONTAINER_NETWORKS.map((one) => one.name).join(", ")}.`,
    ),
    file: optional(path, "One of your own, as YAML (docs/concepts/network.md)."),
    mode: optional(z.string().min(1), "How it carries packets between nodes; default: its own."),
    mtu: optional(wholeNumber(576, 65_535), "Largest packet that the network takes.", ETHERNET_MTU),
    podMtu: optional(wholeNumber(576, 65_535), "Largest packet that pods send; default: what fits."),
  }),
  ["plugin", "file"],
);

const networkFile = z.strictObject({
  name: name.describe("Its name in messages."),
  says: optional(z.string(), "One line about it.", ""),
  ipam: optional(
    oneOf(["podCIDR", "blocks", "shared"]),
    "Addresses: a range for each node, blocks of 64, or one range for all.",
    "podCIDR",
  ),
  policies: optional(flag, "NetworkPolicies are enforced.", false),
  nodesMax: optional(
    wholeNumber(1),
    "Beyond so many nodes it needs more than its default set-up; default: never.",
  ),
  modes: z
    .record(
      name,
      z.strictObject({
        overhead: optional(wholeNumber(0, 500), "Bytes around each packet.", 0),
        hop: optional(duration, "Added to each way between nodes.", "5us"),
        encrypts: optional(flag, "Packets are encrypted.", false),
        stream: optional(fraction, "Throughput of one stream, of the bare machine's."),
        convergence: optional(
          exactlyOne({
            bgp: z
              .strictObject({ hold: positiveDuration, errorWait: duration, retry: positiveDuration })
              .optional(),
            mesh: z.strictObject({ heartbeat: positiveDuration, missed: wholeNumber(1, 100) }).optional(),
          }),
          "How it learns of cut lines; default: not at all, it uses each line that carries.",
        ),
      }),
    )
    .describe("The first is the default."),
});

export type ContainerInput = z.infer<typeof container>;

export function compileContainer(
  input: ContainerInput,
  topology: Topology,
  place: Place,
  context: ObjectContext,
): ContainerModel | undefined {
  const { problems } = context;
  const network =
    input.file === undefined
      ? builtInNetwork(input, place, context)
      : readNetworkFile(input.file, place, context);
  if (network === undefined) return undefined;
  const modeName = input.mode ?? network.defaultMode;
  const mode = network.modes[modeName];
  if (mode === undefined) {
    const known = Object.keys(network.modes);
    addUnknown(place, ["mode"], { what: `a mode of ${network.name}`, value: modeName, known }, problems);
    return undefined;
  }
  const warn = (below: string[], message: string): void =>
    addProblem(place, below, { message, severity: "warning" }, problems);
  const podMtuMax = (input.mtu ?? ETHERNET_MTU) - mode.overheadBytes;
  if (input.podMtu !== undefined && input.podMtu > podMtuMax) {
    warn(
      ["podMtu"],
      `${network.name} puts ${mode.overheadBytes} bytes around each packet: those of pods above ${podMtuMax} are lost, so that small answers come and large ones hang`,
    );
  }
  const nodes = topology.nodes.length;
  if (network.nodesMax !== undefined && nodes > network.nodesMax) {
    warn(
      [],
      `${network.name} needs more than its default set-up beyond ${network.nodesMax} nodes; here are ${nodes}`,
    );
  }
  return { network, modeName, mode };
}

function builtInNetwork({ plugin = "" }: ContainerInput, place: Place, { problems }: ObjectContext) {
  const found = CONTAINER_NETWORKS.find((one) => one.name === plugin);
  if (found !== undefined) return found;
  const known = CONTAINER_NETWORKS.map((one) => one.name);
  addUnknown(place, ["plugin"], { what: "a container network of the shelf", value: plugin, known }, problems);
  return undefined;
}

function readNetworkFile(
  input: string,
  place: Place,
  { file, from, problems }: ObjectContext,
): ContainerNetwork | undefined {
  const filePath = pathBeside(file, input);
  const text = from.readFile(filePath);
  if (text === undefined) {
    addProblem(place, ["file"], { message: "expected a file that can be read", value: input }, problems);
    return undefined;
  }
  const [document] = readYaml(text, filePath, problems);
  if (document === undefined) return undefined;
  const data = checkShape(networkFile, document.data, { document, at: [] }, problems);
  if (data === undefined) return undefined;
  const modes = Object.fromEntries(Object.entries(data.modes).map(([key, mode]) => [key, modeOf(mode)]));
  const [defaultMode] = Object.keys(modes);
  if (defaultMode === undefined) {
    addProblem({ document, at: [] }, ["modes"], { message: "expected at least one mode" }, problems);
    return undefined;
  }
  const { ipam = "podCIDR" } = data;
  return {
    name: data.name,
    says: data.says ?? "",
    defaultMode,
    modes,
    ipam: ipam === "blocks" ? { kind: ipam, prefix: 26, blocksPerNodeMax: 20 } : { kind: ipam },
    policies: data.policies === true ? { delayMs: 500 } : undefined,
    ...(data.nodesMax === undefined ? {} : { nodesMax: data.nodesMax }),
  };
}

function modeOf({
  overhead = 0,
  hop = "5us",
  encrypts = false,
  stream,
  convergence,
}: z.infer<typeof networkFile>["modes"][string]): PathMode {
  return {
    overheadBytes: overhead,
    hopUs: durationUs(hop),
    encrypts,
    ...(stream === undefined ? {} : { streamShare: fractionOf(stream) }),
    convergence: convergenceOf(convergence),
  };
}

function convergenceOf(input: z.infer<typeof networkFile>["modes"][string]["convergence"]): Convergence {
  const ms = (text: string): number => durationUs(text) / MILLISECOND;
  if (input?.bgp !== undefined) {
    const { hold, errorWait, retry } = input.bgp;
    return { kind: "bgp", holdMs: ms(hold), errorWaitMs: ms(errorWait), retryMs: ms(retry) };
  }
  if (input?.mesh !== undefined) {
    return { kind: "mesh", heartbeatMs: ms(input.mesh.heartbeat), missed: input.mesh.missed };
  }
  return { kind: "static" };
}
