/** Reads the annotations with which ingress-nginx routes requests, and lists those that are not simulated. */
import type { Canary } from "../../kube/api/gateways.ts";
import type { Labels } from "../../kube/api/metadata.ts";
import type { Field } from "../../kube/read/field.ts";
import type { IngressDialect } from "../../kube/read/ingress-dialect.ts";
import { ANY_POD, isSet, type UnmodelledField, USE_TIMEOUT } from "../../kube/read/unmodelled-field.ts";

export const NGINX = "nginx.ingress.kubernetes.io/";
const REGEX = "nginx.ingress.kubernetes.io/use-regex";
const REWRITE = "nginx.ingress.kubernetes.io/rewrite-target";
const CANARY = "nginx.ingress.kubernetes.io/canary";

/** ingress-nginx reads flags with Go's strconv.ParseBool. */
const isTrue = (value: unknown): boolean => /^(?:1|t|T|true|True|TRUE)$/.test(String(value));
const NOT_LIMITED = "no request is rejected for its rate";

/** The annotations of an Ingress that decide whether requests succeed. */
const UNMODELLED_ANNOTATIONS: readonly UnmodelledField[] = [
  { path: [`${NGINX}affinity`], matters: (type) => type === "cookie", effect: ANY_POD },
  { path: [`${NGINX}auth-url`], matters: isSet, effect: "requests succeed even if that server is down" },
  {
    path: [`${NGINX}default-backend`],
    matters: isSet,
    effect: "requests fail if their Service has no endpoints",
  },
  { path: [`${NGINX}limit-connections`], matters: isSet, effect: NOT_LIMITED },
  { path: [`${NGINX}limit-rpm`], matters: isSet, effect: NOT_LIMITED },
  { path: [`${NGINX}limit-rps`], matters: isSet, effect: NOT_LIMITED },
  {
    path: [`${NGINX}load-balance`],
    matters: (algorithm) => algorithm === "ewma",
    effect: "slow pods get as many requests as the others",
  },
  { path: [`${NGINX}mirror-target`], matters: isSet, effect: "the copies cause no load" },
  { path: [`${NGINX}permanent-redirect`], matters: isSet, effect: "requests go to the backends" },
  { path: [`${NGINX}temporal-redirect`], matters: isSet, effect: "requests go to the backends" },
  {
    path: [`${NGINX}proxy-next-upstream-timeout`],
    matters: (seconds) => Number(seconds) > 0,
    effect: "only the number of tries limits the retries",
  },
  // Most Ingresses set this to allow more than the default of 60 s, which is how the simulation behaves.
  {
    path: [`${NGINX}proxy-read-timeout`],
    matters: (seconds) => isSet(seconds) && Number(seconds) < 60,
    effect: USE_TIMEOUT,
  },
  {
    path: [`${NGINX}server-alias`],
    matters: isSet,
    effect: "only the hosts in the rules match",
  },
  {
    path: [`${NGINX}service-upstream`],
    matters: isTrue,
    effect: "the ingress controller chooses the pods itself, instead of kube-proxy",
  },
  {
    path: [`${NGINX}ssl-passthrough`],
    matters: isTrue,
    effect:
      "the ingress controller matches paths and chooses the pods, instead of passing connections to the Service",
  },
  { path: [`${NGINX}upstream-hash-by`], matters: isSet, effect: ANY_POD },
];

export const INGRESS_DIALECT: IngressDialect = {
  isPattern,
  canaryOf,
  unmodelledAnnotations: UNMODELLED_ANNOTATIONS,
};

/**
 * With either annotation, ingress-nginx treats paths as regular expressions (enforceRegexModifier in its
 * template.go).
 */
function isPattern(path: string, annotations: Labels): boolean {
  const rewritten = annotations[REWRITE] ?? "";
  return annotations[REGEX] === "true" || (rewritten !== "" && rewritten !== path);
}

function canaryOf(annotations: Labels, annotationsField: Field): Canary | undefined {
  if (annotations[CANARY] !== "true") return undefined;
  const text = (suffix: string): string => annotationsField.at(`${CANARY}-${suffix}`).stringOr("");
  const count = (suffix: string): number => {
    if (/^\d*$/.test(text(suffix))) return Number(text(suffix));
    annotationsField
      .at(`${CANARY}-${suffix}`)
      .problem("this is not a whole number, so ingress-nginx ignores it", { warning: "ignoredByCluster" });
    return 0;
  };
  return {
    controllerTitle: "ingress-nginx",
    // A total below 100 counts as 100 (balancer.lua).
    fraction: Math.min(1, count("weight") / Math.max(100, count("weight-total"))),
    header: text("by-header"),
    headerValue: text("by-header-value"),
    headerPattern: text("by-header-pattern"),
    cookie: text("by-cookie"),
  };
}
