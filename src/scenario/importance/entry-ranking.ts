/**
 * Orders the Services that users call. The first gives the headline, so it should be the main site.
 *
 * The manifests do not say which that is, but its host name usually does: an organisation gives its domain itself, or `www`, to
 * the main site, and further names to everything else. If there are several such domains, the main one has the most hosts.
 *
 * For example, `www.example.org` precedes `side-project.org`, then comes `repo.example.org`, and `metrics.example.org` is last.
 */

import { parseSubject } from "../../base/metrics/subject.ts";
import { sortTexts } from "../../base/units/lists.ts";
import { exposingRoutes } from "../../kube/rules/exposure.ts";
import type { CompiledInput } from "../evidence/compiled-input.ts";
import { type Address, addressesOfProduct } from "./route-manifests.ts";

export interface RankedService {
  readonly of: string;
  readonly isStore: boolean;
  readonly needsStore: boolean;
  /** Includes the pods of the Services that it needs, because most of a system serves its main site. */
  readonly podCount: number;
}

const ROOT_PATH = /^(?:\/(?:\*|\.\*|\(\.\*\))?)?$/;
const FOR_OPERATORS = /(?:^|[-.])(?:admin|metrics|debug|test|status|internal|private|vpn)(?:[-.]|$)/;
const NAMESPACE_OF_TOOLS = /^(?:infra|infrastructure|platform|tools|ops|devops)$/;
/**
 * The usual forms of a public suffix with several labels, such as `co.uk`, `com.au` and `gov.bc.ca`. The full Public Suffix List
 * is too large to ship for an order.
 */
const LONG_SUFFIX = /\.(?:ac|co|com|edu|gc|go|gob|gouv|gov|govt|ne|net|or|org)(?:\.[a-z]{2,3})?\.[a-z]{2}$/;

export function byImportance<Service extends RankedService>(
  services: readonly Service[],
  input: CompiledInput,
): Service[] {
  const addresses = addressesIn(input);
  const addressesByService = Map.groupBy(addresses, ({ service }) => service);
  const hostsByDomain = Map.groupBy(new Set(addresses.map(({ host }) => host)), domainOf);
  const names = sortTexts(services.map(({ of }) => of));
  const ranked = services.map((service) => {
    const routes = addressesByService.get(service.of) ?? [];
    const atRoot = routes.filter(({ path }) => ROOT_PATH.test(path));
    const mainHosts = atRoot.map(({ host }) => host).filter(isMainHost);
    const domainSizes = mainHosts.flatMap((host) => hostsByDomain.get(domainOf(host))?.length ?? []);
    return {
      service,
      isForOperators: isForOperators(service.of, routes),
      mainDomainSize: Math.max(0, ...domainSizes),
      isAtRoot: atRoot.length > 0,
    };
  });
  ranked.sort(
    (a, b) =>
      Number(a.service.isStore) - Number(b.service.isStore) ||
      Number(a.isForOperators) - Number(b.isForOperators) ||
      b.mainDomainSize - a.mainDomainSize ||
      Number(b.isAtRoot) - Number(a.isAtRoot) ||
      Number(b.service.needsStore) - Number(a.service.needsStore) ||
      b.service.podCount - a.service.podCount ||
      names.indexOf(a.service.of) - names.indexOf(b.service.of),
  );
  return ranked.map(({ service }) => service);
}

function addressesIn({ objects, manifests }: CompiledInput): Address[] {
  const ofRules = exposingRoutes(objects)
    .flatMap(({ rules }) => rules)
    .flatMap(({ host, path, backends }) =>
      backends.map(({ service }) => ({ service: `service/${service}`, host, path })),
    );
  return [...ofRules, ...manifests.flatMap(({ field }) => addressesOfProduct(field.value))];
}

/** A site can have a further host for its administrators, so every host must say so, unless the name or the namespace does. */
function isForOperators(service: string, routes: readonly Address[]): boolean {
  const { name, namespace = "" } = parseSubject(service);
  if (FOR_OPERATORS.test(name) || NAMESPACE_OF_TOOLS.test(namespace)) return true;
  return routes.length > 0 && routes.every(({ host }) => FOR_OPERATORS.test(subdomainOf(host)));
}

function isMainHost(host: string): boolean {
  return host.includes(".") && (host === domainOf(host) || host.startsWith("www."));
}

/** Returns the name that was registered, such as `example.co.uk` for `shop.example.co.uk`. */
function domainOf(host: string): string {
  const suffixLabelCount = LONG_SUFFIX.exec(host)?.[0].slice(1).split(".").length ?? 1;
  return host
    .split(".")
    .slice(-(suffixLabelCount + 1))
    .join(".");
}

function subdomainOf(host: string): string {
  return host.slice(0, host.length - domainOf(host).length);
}
