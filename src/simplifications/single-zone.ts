import { nameText } from "../base/words.ts";
import { PLACEHOLDER } from "../kube/read/reduce/allowed-annotations.ts";
import { subjectOf } from "../kube/rules/workload-kinds.ts";
import type { CompiledInput } from "../scenario/evidence/compiled-input.ts";
import { entrancesIn } from "../scenario/evidence/network.ts";
import type { Simplification } from "./shared/definition.ts";
import { fromDependencies } from "./shared/dependencies.ts";
import { dependenciesOnHosts, type HostDependency, hostReadings } from "./shared/hosts.ts";
import { REQUESTS } from "./shared/metrics.ts";

const SUBNETS = "service.beta.kubernetes.io/aws-load-balancer-subnets";

export const SIMPLIFICATION: Simplification<HostDependency> = {
  name: "singleZone",
  rank: 210,
  help: {
    description: "eksctl's single NAT gateway and an AWS load balancer with one subnet survive their zone.",
    when: "That zone was lost, or any zone if the input does not name it.",
  },
  metrics: REQUESTS,
  ...fromDependencies((input) => [...singleSubnets(input), ...dependenciesOnHosts("zone", input)]),
  doubt: {
    rank: 40,
    reading: "Requests need that zone, or every zone if it is not named.",
    assumed: "gateways and load balancers outlast their zone",
    worse: hostReadings,
  },
};

/** Finds the load balancers that have one subnet, unless an entry point simulates one in a single zone. */
function singleSubnets(input: CompiledInput): HostDependency[] {
  const { entryPoints = [] } = input.model.network;
  if (entryPoints.some((entry) => entry.kind === "cloudLoadBalancer" && entry.centres.length === 1))
    return [];
  return entrancesIn(input).flatMap(({ service, users }): HostDependency[] => {
    const subnets = service.metadata.annotations[SUBNETS]?.split(",").filter((name) => name.trim() !== "");
    // Reduced copies of earlier versions have one placeholder for any number of subnets.
    if (subnets?.length !== 1 || subnets[0] === PLACEHOLDER || service.type !== "LoadBalancer") return [];
    const id = subjectOf(service);
    const subnet = `the only subnet of the load balancer of ${nameText(id)} (aws-load-balancer-subnets)`;
    const [text, worse] = [`${subnet} is not in the lost zone`, `${subnet} is in the lost zone`];
    return [{ id, users, needs: { kind: "centre" }, text, worse }];
  });
}
