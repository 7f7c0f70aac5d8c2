/** Allows the requests that a NetworkPolicy drops. The subject is the workload that they were sent to. */
import { isDeepEqual } from "../../../base/units/plain-data.ts";
import { nameText } from "../../../base/words.ts";
import {
  forbiddenBy,
  type PolicyPod,
  portsText,
  type TargetPort,
} from "../../../cluster/container-network/rules/network-policies.ts";
import type { NetworkPolicy } from "../../../kube/api/network-policies.ts";
import { compileLabelSelector } from "../../../kube/api/selectors.ts";
import type { Mapping } from "../../../kube/read/operators/manifest.ts";
import { podOf } from "../../../scenario/network-policies.ts";
import type { Edit, WrittenObject } from "../../manifests/edits.ts";
import type { FixTarget } from "../../manifests/targets.ts";
import { questionFor } from "../../safety.ts";
import { itemsAt, selectorOf, setMembers } from "../../workloads/remedy.ts";
import { type Change, defineFixes, eachOf, type Proposal, RANK, type Situation } from "../fix.ts";
import { OWN_MANIFESTS } from "../workloads.ts";

type Direction = "ingress" | "egress";

/** DNS lookups that the `policies` block on these `ports`. */
interface Lookups {
  readonly from: PolicyPod;
  readonly to: PolicyPod;
  readonly ports: readonly TargetPort[];
  readonly policies: readonly string[];
}

export const FIXES = defineFixes({
  allowTraffic: { rank: RANK.setting, alternatives: eachOf(missingProtocol, newRule) },
});

/** A port without a protocol means TCP. A rule that names the port of DNS in this way is meant to allow lookups. */
function missingProtocol({ files, model, subject }: Situation): Change | undefined {
  const flow = model.discovery?.denied.find(({ to }) => to === subject);
  if (!files.canEditManifests || flow?.lookups === undefined) return undefined;
  const [caller, callee] = [flow.from, subject].map((one) => files.manifests().target(one));
  if (caller === undefined || callee === undefined) return undefined;
  const ports = flow.lookups.ports.filter(({ protocol }) => protocol !== "TCP");
  const [from, to] = [podOf(caller.workload, model.objects), podOf(callee.workload, model.objects)];
  const lookups = { from, to, ports, policies: flow.lookups.policies };
  const edits = [...withProtocols(callee, "ingress", lookups), ...withProtocols(caller, "egress", lookups)];
  return {
    of: nameText(flow.from),
    summary: `allow ${portsText(ports)} in the NetworkPolicy rule for that port`,
    edits,
    caveats: ["That opens the port for all peers of the rule, and for all pods that its policy selects."],
    questions: [
      questionFor(
        `Is that rule meant to allow the DNS lookups of ${caller.name}?`,
        "It names no protocol, which means only TCP.",
        false,
      ),
    ],
  };
}

/** Edits only the first rule that allows the lookups over TCP. Another one with that port is for other peers. */
function withProtocols(target: FixTarget, direction: Direction, lookups: Lookups): Edit[] {
  const { from, to, ports, policies } = lookups;
  for (const { policy, source } of policiesOf(target, direction)) {
    const { kind, metadata, podSelector } = policy;
    if (!policies.includes(`${metadata.namespace}/${metadata.name}`)) continue;
    for (const [index, rule] of (policy[direction] ?? []).entries()) {
      const alone = { kind, metadata, podSelector, [direction]: [rule] };
      const written = itemsAt(source.manifest, ["spec", direction, index, "ports"]);
      const missing = ports
        .map(({ port, protocol }) => ({ port, protocol }))
        .filter(({ port }) => written.some((one) => isDeepEqual(one, { port })))
        .filter(({ port }) => forbiddenBy([alone], from, to, { port, protocol: "TCP" }).length === 0);
      if (missing.length === 0) continue;
      const added = missing.filter((port) => !written.some((one) => isDeepEqual(one, port)));
      return setMembers(source, ["spec", direction, index], { ports: [...written, ...added] });
    }
  }
  return [];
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
  const { source } = policiesOf(target, direction)[0] ?? {};
  if (source === undefined) return [];
  const others = itemsAt(source.manifest, ["spec", direction]).filter((other) => !isDeepEqual(other, rule));
  return setMembers(source, ["spec"], { [direction]: [...others, rule] });
}

/** Returns the policies that isolate the workload's pods, and that can be edited. */
function policiesOf(
  { workload, neighbours, manifests }: FixTarget,
  direction: Direction,
): { policy: NetworkPolicy; source: WrittenObject }[] {
  return neighbours
    .filter((object) => object.kind === "NetworkPolicy")
    .filter(
      (policy) =>
        policy[direction] !== undefined && compileLabelSelector(policy.podSelector)(workload.template.labels),
    )
    .flatMap((policy) => {
      const source = manifests.editable("networking.k8s.io", policy);
      return source ? { policy, source } : [];
    });
}

function peerOf(target: FixTarget): Mapping {
  const matchLabels = { "kubernetes.io/metadata.name": target.workload.metadata.namespace };
  return { namespaceSelector: { matchLabels }, podSelector: selectorOf(target) };
}
