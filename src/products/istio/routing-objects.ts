/**
 * Reads VirtualServices and DestinationRules (networking.istio.io). The defaults of outlier detection are Envoy's, except
 * that Istio switches the panic threshold off (applyOutlierDetection in pilot/pkg/networking/core/cluster_traffic_policy.go).
 */
import { DURATION_EXPECTED, type Micros, parseCompactDuration, SECOND } from "../../base/units/time.ts";
import type {
  DestinationRule,
  MeshObject,
  MeshRule,
  TrafficPolicy,
  VirtualService,
} from "../../kube/api/meshes.ts";
import type { Field } from "../../kube/read/field.ts";
import { readMetadata } from "../../kube/read/kinds/metadata.ts";
import { omissionAt } from "../../kube/read/omissions.ts";
import { unsimulatedInPolicies, unsimulatedInRule } from "./unsimulated-fields.ts";

const OUTLIER_DEFAULTS = { errors: 5, baseEjectionUs: 30 * SECOND, maxEjectionPercent: 10 } as const;
const PERCENT = { min: 0, max: 100 } as const;

/** The members of a match, other than `uri`, that only some requests meet. */
const CONDITIONS =
  "headers withoutHeaders queryParams method authority scheme port sourceLabels sourceNamespace gateways sniHosts destinationSubnets".split(
    " ",
  );

export const readVirtualService = lenient(virtualServiceOf);
export const readDestinationRule = lenient(destinationRuleOf);

/** Errors are only warnings. The object is kept, because its hosts say which Services cannot be checked. */
function lenient(read: (object: Field) => MeshObject): (object: Field) => MeshObject {
  return (object) => {
    const { value, problems } = object.collectProblems(read);
    const errors = problems.filter(({ severity }) => severity === "error");
    for (const problem of problems) if (!errors.includes(problem)) object.report(problem);
    for (const error of errors) {
      const message = `${value.kind} is not simulated: ${error.message}`;
      const reason = `it is not valid at ${error.path}: ${error.message}`;
      const omissions = [omissionAt(object, reason)];
      object.report({ ...error, message, omissions, severity: "warning", warning: "unsimulatedObject" });
    }
    return errors.length === 0 ? value : { ...value, flaw: "invalid" };
  };
}

function virtualServiceOf(object: Field): VirtualService {
  const spec = object.at("spec");
  spec.requireMapping("a spec");
  const metadata = readMetadata(object, "namespaced");
  const gateways = spec.at("gateways").strings();
  const hosts = spec.at("hosts").strings();
  const [http = [], tcp = [], tls = []] = ["http", "tcp", "tls"].map((key) =>
    spec
      .at(key)
      .list()
      .map((rule) => readRule(rule, key === "http", metadata.namespace)),
  );
  const rules = http.length > 0 ? http : [...tcp, ...tls];
  const last = rules.findIndex(({ isConditional }) => !isConditional);
  const isForMesh = gateways.length === 0 || gateways.includes("mesh");
  // ValidateVirtualService in pkg/config/validation.
  if (isForMesh && hosts.includes("*"))
    spec.at("hosts").problem('expected no host "*" unless the VirtualService is only for gateways');
  return {
    kind: "VirtualService",
    metadata,
    meshHosts: isForMesh
      ? hosts.filter((host) => host !== "*").map((host) => qualifiedHost(host, metadata.namespace))
      : [],
    hasGateways: gateways.some((name) => name !== "mesh"),
    rules: last < 0 ? rules : rules.slice(0, last + 1),
  };
}

function readRule(rule: Field, isHttp: boolean, namespace: string): MeshRule {
  const matches = rule.at("match").list();
  const routes = rule.at("route").list();
  const weighted = routes.map((route) => ({
    host: qualifiedHost(route.in("destination", "host").string(), namespace),
    subset: route.in("destination", "subset").unlessEmpty().optionalString(),
    // A single destination gets all requests, whatever its weight.
    weight: Math.max(route.at("weight").integerOr(0, { min: 0 }), routes.length === 1 ? 1 : 0),
  }));
  const total = weighted.reduce((sum, { weight }) => sum + weight, 0);
  if (routes.length > 0 && total === 0)
    rule.at("route").problem("expected a destination with a weight above 0", { hideValue: true });
  const retries = rule.at("retries");
  return {
    isConditional: matches.length > 0 && !matches.some(matchesAll),
    isHttp,
    destinations: weighted.flatMap(({ weight, ...to }) =>
      weight > 0 ? { ...to, fraction: weight / total } : [],
    ),
    timeoutUs: readDuration(rule.at("timeout")),
    retries: retries.checkMapping()
      ? {
          attempts: retries.at("attempts").integerOr(0, { min: 0 }),
          perTryTimeoutUs: readDuration(retries.at("perTryTimeout")),
          retryOn:
            retries
              .at("retryOn")
              .stringOr("")
              .match(/[^,\s]+/g) ?? [],
        }
      : undefined,
    unsimulated: unsimulatedInRule(rule),
  };
}

function matchesAll(match: Field): boolean {
  const uri = match.at("uri");
  return (!uri.present || uri.at("prefix").value === "/") && !CONDITIONS.some((key) => match.at(key).present);
}

function destinationRuleOf(object: Field): DestinationRule {
  const spec = object.at("spec");
  spec.requireMapping("a spec");
  const metadata = readMetadata(object, "namespaced");
  return {
    kind: "DestinationRule",
    metadata,
    host: qualifiedHost(spec.at("host").string(), metadata.namespace),
    policy: readPolicy(spec.at("trafficPolicy")),
    subsets: spec
      .at("subsets")
      .list()
      .map((subset) => ({
        name: subset.at("name").string(),
        labels: subset.at("labels").stringMap(),
        policy: readPolicy(subset.at("trafficPolicy")),
      })),
    unsimulated: unsimulatedInPolicies(spec),
  };
}

function readPolicy(policy: Field): TrafficPolicy {
  const [pool, outliers] = [policy.at("connectionPool"), policy.at("outlierDetection")];
  const balancer = policy.at("loadBalancer");
  return {
    ...(balancer.checkMapping() && { loadBalancer: { isHashed: balancer.at("consistentHash").present } }),
    ...(pool.checkMapping() && {
      connectionPool: { connectTimeoutUs: readDuration(pool.in("tcp", "connectTimeout")) },
    }),
    ...(outliers.checkMapping() && { outlierDetection: readOutlierDetection(outliers) }),
  };
}

function readOutlierDetection(outliers: Field): NonNullable<TrafficPolicy["outlierDetection"]> {
  // A pod that is gone or does not listen causes errors that both counters count. A limit of 0 switches one off.
  const limits = [
    outliers.at("consecutive5xxErrors").integerOr(OUTLIER_DEFAULTS.errors, { min: 0 }),
    outliers.at("consecutiveGatewayErrors").integerOr(0, { min: 0 }),
  ];
  return {
    errors: Math.min(...limits.filter((limit) => limit > 0)),
    baseEjectionUs: readDuration(outliers.at("baseEjectionTime")) ?? OUTLIER_DEFAULTS.baseEjectionUs,
    maxEjectionPercent:
      outliers.at("maxEjectionPercent").integerOr(0, PERCENT) || OUTLIER_DEFAULTS.maxEjectionPercent,
    minHealthPercent: outliers.at("minHealthPercent").integerOr(0, PERCENT),
  };
}

/** A duration of 0 switches a limit off, so the result is then undefined. */
function readDuration(field: Field): Micros | undefined {
  const text = field.optionalString();
  if (text === undefined) return undefined;
  const us = parseCompactDuration(text);
  if (us === undefined || us < 0) field.problem(`expected ${DURATION_EXPECTED}`);
  return us !== undefined && us > 0 ? us : undefined;
}

/** Only a name without a dot is short, and it is in the namespace of the rule (ResolveShortnameToFQDN). */
function qualifiedHost(host: string, namespace: string): string {
  return host === "*" || host.includes(".") ? host : `${host}.${namespace}.svc.cluster.local`;
}
