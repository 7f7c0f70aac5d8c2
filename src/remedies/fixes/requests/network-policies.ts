/** Allows the requests that a NetworkPolicy drops. The subject is the workload that they were sent to. */
import { isDeepEqual } from "../../../base/units/plain-data.js";
import { nameText } from "../../../base/words.js";
import { portsText } from "../../../cluster/container-network/rules/network-policies.js";
import { compileLabelSelector } from "../../../kube/api/selectors.js";
import type { Mapping } from "../../../kube/read/operators/manifest.js";
import type { Edit, WrittenObject } from "../../manifests/edits.js";
import type { FixTarget } from "../../manifests/targets.js";
import { questionFor } from "../../safety.js";
import { itemsAt, selectorOf, setMembers } from "../../workloads/remedy.js";
import { type Change, fixOf, type Proposal, type Situation } from "../fix.js";
import { OWN_MANIFESTS } from "../workloads.js";

type Direction = "ingress" | "egress";

interface Port {
  readonly protocol: string;
  readonly port: number;
}

export const ALLOW_TRAFFIC = fixOf(missingProtocol, newRule);

/** A port without a protocol means TCP. A rule that names the port of DNS in this way is meant to allow lookups. */
function missingProtocol({ files, model, subject }: Situation): Change | undefined {
  const flow = model.discovery?.denied.find(({ to }) => to === subject);
  if (!files.canEditManifests || flow?.lookups === undefined) return undefined;
  const [caller, callee] = [flow.from, subject].map((one) => files.manifests().target(one));
  if (caller === undefined || callee === undefined) return undefined;
  const { ports } = flow.lookups;
  const edits = [...withProtocols(callee, "ingress", ports), ...withProtocols(caller, "egress", ports)];
  return {
    of: nameText(flow.from),
    summary: `allow ${portsText(ports)} in the NetworkPolicy rule for that port`,
    edits,
    caveats: ["The rule also applies to the other pods that its policy selects."],
    questions: [
      questionFor(
        `Is that rule meant to allow the DNS lookups of ${caller.name}?`,
        "It names no protocol, which means only TCP.",
        false,
      ),
    ],
  };
}

function withProtocols(target: FixTarget, direction: Direction, blocked: readonly Port[]): Edit[] {
  return policiesOf(target, direction).flatMap((source) =>
    itemsAt(source.manifest, ["spec", direction]).flatMap((rule, index) => {
      const written = itemsAt(rule, ["ports"]);
      const missing = blocked
        .map(({ port, protocol }) => ({ port, protocol }))
        .filter(
          ({ port, protocol }) => protocol !== "TCP" && written.some((one) => isDeepEqual(one, { port })),
        )
        .filter((port) => !written.some((one) => isDeepEqual(one, port)));
      return missing.length > 0
        ? setMembers(source, ["spec", direction, index], { ports: [...written, ...missing] })
        : [];
    }),
  );
}

/** A rule is added to a policy that already isolates the pods. A new policy would isolate pods that are open now. */
function newRule({ files, model, subject }: Situation): ReturnType<Proposal> {
  if (!files.canEditManifests) return OWN_MANIFESTS;
  const manifests = files.manifests();
  const callee = manifests.target(subject);
  const flow = model.discovery?.denied.find(({ to }) => to === subject);
  if (callee === undefined || flow === undefined) return undefined;
  const caller = manifests.target(flow.from);
  if (caller === undefined)
    return { obstacle: `The scenario does not say from which addresses the users of ${callee.name} come.` };
  const { ports } = flow.lookups ?? {};
  const text = `May ${caller.name} connect to ${ports ? portsText(ports) : "every port"} of ${callee.name}?`;
  const only = ports && { ports: ports.map(({ protocol, port }) => ({ protocol, port })) };
  return {
    of: nameText(subject),
    summary: `a NetworkPolicy rule that allows ${nameText(flow.from)}${ports ? ` on ${portsText(ports)}` : ""}`,
    edits: [
      ...withRule(callee, "ingress", { from: [peerOf(caller)], ...only }),
      ...withRule(caller, "egress", { to: [peerOf(callee)], ...only }),
    ],
    caveats: ["The rule also applies to the other pods that its policy selects."],
    questions: [questionFor(text, "A NetworkPolicy forbids it now.", true)],
  };
}

function withRule(target: FixTarget, direction: Direction, rule: Mapping): Edit[] {
  const [source] = policiesOf(target, direction);
  if (source === undefined) return [];
  const others = itemsAt(source.manifest, ["spec", direction]).filter((other) => !isDeepEqual(other, rule));
  return setMembers(source, ["spec"], { [direction]: [...others, rule] });
}

/** Returns the policies that isolate the workload's pods, and that can be edited. */
function policiesOf({ workload, neighbours, manifests }: FixTarget, direction: Direction): WrittenObject[] {
  return neighbours
    .filter(
      (object) =>
        object.kind === "NetworkPolicy" &&
        object[direction] !== undefined &&
        compileLabelSelector(object.podSelector)(workload.template.labels),
    )
    .flatMap((policy) => manifests.editable("networking.k8s.io", policy) ?? []);
}

function peerOf(target: FixTarget): Mapping {
  const matchLabels = { "kubernetes.io/metadata.name": target.workload.metadata.namespace };
  return { namespaceSelector: { matchLabels }, podSelector: selectorOf(target) };
}
