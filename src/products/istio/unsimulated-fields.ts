/** The fields of VirtualServices and DestinationRules that are not simulated. The source is Istio's API reference. */
import type { KubernetesObject } from "../../kube/api/objects.ts";
import { itemsOf } from "../../kube/read/api-rules/rule.ts";
import type { Field } from "../../kube/read/field.ts";
import type { Note } from "../../kube/read/meshes.ts";

/** By its path: what happens instead of a field, and whether the field can change the verdict of a Service. */
type Fields = Readonly<Record<string, readonly [effect: string, isDecisive: boolean]>>;

const RULE_FIELDS: Fields = {
  fault: ["no request is delayed or aborted", true],
  delegate: ["the rules of the other VirtualService do not apply", true],
  mirror: ["no request is copied", false],
  mirrors: ["no request is copied", false],
};

const EXPORT_FIELDS: Fields = { exportTo: ["the rule applies to the clients of all namespaces", false] };
const SPEC_FIELDS: Fields = { ...EXPORT_FIELDS, workloadSelector: ["the rule applies to all clients", true] };
const NO_LIMIT = ["the proxy rejects no request for the number of others", false] as const;
const POLICY_FIELDS: Fields = {
  "loadBalancer.localityLbSetting": ["requests are spread over all zones", false],
  "loadBalancer.localityLbSetting.distribute": ["clients can use the pods of every zone", true],
  portLevelSettings: ["the other settings apply to all ports", false],
  "connectionPool.tcp.maxConnections": NO_LIMIT,
  "connectionPool.http": NO_LIMIT,
  "outlierDetection.splitExternalLocalOriginErrors": ["failed connections count like 5xx responses", false],
};

function setFields(parents: readonly Field[], fields: Fields) {
  return parents.flatMap((parent) =>
    Object.entries(fields).flatMap(([path, [effect, isDecisive]]) => {
      const field = parent.in(...path.split("."));
      const isOff =
        field.value === false ||
        field.at("enabled").value === false ||
        itemsOf(field).some(({ value }) => value === "*");
      return field.present && !isOff ? { field, path, effect, isDecisive } : [];
    }),
  );
}

function setPolicyFields(spec: Field) {
  const policies = [spec, ...itemsOf(spec.at("subsets"))].map((parent) => parent.at("trafficPolicy"));
  return [...setFields([spec], SPEC_FIELDS), ...setFields(policies, POLICY_FIELDS)];
}

/** Returns the fields of a VirtualService's rule that are not simulated and can change the verdict of a Service. */
export function unsimulatedInRule(rule: Field): string[] {
  return setFields([rule], RULE_FIELDS).flatMap(({ path, isDecisive }) => (isDecisive ? path : []));
}

/** The same for the `spec` of a DestinationRule. */
export function unsimulatedInPolicies(spec: Field): string[] {
  return setPolicyFields(spec).flatMap(({ path, isDecisive }) => (isDecisive ? path : []));
}

/** Returns the routing settings that an object has although they are not simulated. */
export function routingNotes(kind: KubernetesObject["kind"], object: Field): Note[] {
  const spec = object.at("spec");
  const notes = (found: ReturnType<typeof setFields>): Note[] =>
    found.map(({ field, path, effect }) => [field, `${path} is not simulated: ${effect}`]);
  switch (kind) {
    case "VirtualService":
      return notes([
        ...setFields([spec], EXPORT_FIELDS),
        ...setFields(itemsOf(spec.at("http")), RULE_FIELDS),
      ]);
    case "DestinationRule":
      return notes(setPolicyFields(spec));
    default:
      return [];
  }
}
