import { nameText } from "../base/words.ts";
import type { KubernetesObject } from "../kube/api/objects.ts";
import type { CompiledInput } from "../scenario/evidence/compiled-input.ts";
import { textIn } from "../scenario/evidence/manifests.ts";
import { isNamed, needsLookup, unusualCallers } from "../scenario/evidence/unfound-services.ts";
import type { Simplification } from "./shared/definition.ts";
import { type Dependency, fromDependencies } from "./shared/dependencies.ts";
import { REQUESTS } from "./shared/metrics.ts";

/** NodeLocal DNSCache and a cache in the pod listen on these. */
const LOCAL_ADDRESS = /^(?:127\.|169\.254\.)/;

export const SIMPLIFICATION: Simplification<Dependency> = {
  name: "unfoundService",
  rank: 300,
  help: {
    description: "A caller resolves the names of Services if its `dnsConfig` has a private name server.",
    when: "The first server that it asks is its node's, or has another address than the cluster's DNS in the manifests.",
    fact: {
      text: "A call by `dns` fails if its caller has `hostNetwork` without `ClusterFirstWithHostNet`, `dnsPolicy: Default`, or only public name servers. A call by `environment` fails with `enableServiceLinks: false`.",
      overriddenBy: ["workload.calls[].by"],
    },
  },
  metrics: REQUESTS,
  ...fromDependencies(doubtfulResolvers),
};

/** The callers whose name servers are private, but are not known to answer for the cluster. */
function doubtfulResolvers({ model, objects, configuration }: CompiledInput): Dependency[] {
  const callers = unusualCallers(objects);
  const { calls = [], dns } = model.discovery ?? {};
  const addressOf = (service: KubernetesObject): string =>
    textIn(configuration.manifestOf(service), "spec", "clusterIP");
  const isClusterServer = (address: string): boolean => {
    const services = objects.filter(({ kind }) => kind === "Service");
    const server = services.find((service) => isNamed(service, dns?.server));
    if (server === undefined || addressOf(server) === "" || LOCAL_ADDRESS.test(address)) return true;
    return services.some((service) => addressOf(service) === address);
  };
  return calls.flatMap((call): Dependency[] => {
    const resolver = callers.get(call.from)?.resolver;
    if (resolver === undefined || call.unfound !== undefined || !needsLookup(call, resolver, objects))
      return [];
    // A resolver asks its next server only if the first does not respond, and not if that denies the name.
    const [first] = resolver.nameservers;
    if (resolver.policy === "None" && (first === undefined || isClusterServer(first))) return [];
    const server = resolver.policy === "None" ? first : "its node's resolver";
    const text = `${nameText(call.from)} resolves the names of Services, although its dnsPolicy makes it ask ${server} first`;
    return [{ id: call.from, users: [call.from], needs: { kind: "absent" }, text }];
  });
}
